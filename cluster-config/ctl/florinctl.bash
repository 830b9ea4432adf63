# Completion of florinctl for bash. The commands come from `florinctl --help`, so this never lags
# behind the program.

# Prints each command's usage on one line. In the help, it starts at two spaces and goes on at eight.
_florinctl_usages() { # HELP
    awk 'NR == 1, /^commands:/ { next }
        /^options:/ { exit }
        /^  [a-z]/ { if (usage) print usage; usage = substr($0, 3) }
        /^        / { sub(/^ +/, ""); usage = usage (usage ~ /\|$/ ? "" : " ") $0 }
        END { print usage }' <<<"$1"
}

# Takes usages on standard input, and prints those that begin with the typed words. The word after
# them comes first, and then a tab. A word in capitals takes anything, and a|b takes either.
_florinctl_matching() { # WORD...
    awk -v typed="$*" '{
        n = split(typed, word, " ")
        for (n_own = 0; n_own < NF && $(n_own + 1) !~ /^(\[|--)/; ) n_own++
        for (i = 1; i <= n && i <= n_own; i++) {
            if ($i !~ /[A-Z]/ && index("|" $i "|", "|" word[i] "|") == 0) next
        }
        print (n < n_own ? $(n + 1) : "") "\t" $0
    }'
}

# Prints the choices of words such as `ggr|payments` or `TIME|never`.
_florinctl_choices() { tr '|' '\n' | grep -E '^[a-z][a-z0-9_,-]*$' | awk '!seen[$0]++'; }

_florinctl() {
    local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD-1]}
    local help usages valued word skip="" line words=() matching offered
    case $previous in
    --key-file | --credential-file | --ca | --config | --other-config)
        mapfile -t COMPREPLY < <(compgen -f -- "$current")
        return
        ;;
    --as)
        mapfile -t COMPREPLY < <(compgen -W "provider platform operator" -- "$current")
        return
        ;;
    esac
    help=$("${COMP_WORDS[0]}" --help 2>/dev/null) || return
    usages=$(_florinctl_usages "$help")
    # From the line itself: bash makes several words of an address. An option's value is no command.
    valued=$(grep -oE -- '--[a-z][a-z-]+ ([A-Z]|[a-z]+\|)' <<<"$usages"$'\n'"$help")
    read -ra line <<<"${COMP_LINE:0:COMP_POINT}x"
    for word in "${line[@]:1:${#line[@]}-2}"; do
        [[ -n $skip || $word == -* ]] || words+=("$word")
        [[ $word == --* && $valued == *"$word "* ]] && skip=yes || skip=""
    done
    [[ ${words[0]:-} != help ]] || words=("${words[@]:1}")
    matching=$(_florinctl_matching "${words[@]}" <<<"$usages")
    if [[ -n $skip ]]; then
        offered=$(grep -oE -- "$previous [^] ]+" <<<"$matching" | cut -d' ' -f2 | _florinctl_choices)
    elif [[ $current == -* ]]; then
        # --wait and --max-idle are explained beside the general options, but only some commands take them.
        offered=$({
            ((${#words[@]} == 0)) || cut -f2 <<<"$matching"
            sed -n '/^options:/,$p' <<<"$help" | grep -oE '^  --[a-z-]+' | grep -vE 'wait|max-idle'
        } | grep -oE -- '--[a-z][a-z0-9-]+' | sort -u)
    else
        offered=$(cut -f1 <<<"$matching" | _florinctl_choices)
        ((${#words[@]} > 0)) || offered=$(sort <<<"$offered")
    fi
    mapfile -t COMPREPLY < <(compgen -W "$offered" -- "$current")
}
complete -o default -F _florinctl florinctl
