/* The page's style and script, embedded: they stay files that an editor knows. */
#include "jepsen/html/report_private.h"

static const unsigned char report_css[] = {
#embed "report.css"
};

static const unsigned char report_js[] = {
#embed "report.js"
};

struct slice report_style(void)
{
    return (struct slice){(const char *)report_css, sizeof report_css};
}

struct slice report_script(void)
{
    return (struct slice){(const char *)report_js, sizeof report_js};
}
