/* Commands that move money. */
#include "cluster-config/ctl/commands/money.h"

const struct ctl_command ctl_money_commands[] = {
    {"bet",
     "ID PLAYER CURRENCY AMOUNT [--kind freespin] [--round R] [--game G] [--session S] "
     "[--dry-run] " METADATA_USAGE,
     4, 4, CTL_PROVIDER, ctl_bet, "Debit a stake from the player."},
    {"win",
     "ID PLAYER CURRENCY AMOUNT [--bet ID] [--kind KIND] [--round R] [--game G] [--session S] "
     "[--dry-run] " METADATA_USAGE,
     4, 4, CTL_PROVIDER, ctl_win,
     "Credit a win to the player. KIND is win, jackpot, promo or freespin."},
    {"rollback", "ID PLAYER CURRENCY ORIGINAL [--dry-run] " METADATA_USAGE, 4, 4, CTL_PROVIDER,
     ctl_rollback, "Reverse the bet or win with the id ORIGINAL."},
    {"deposit", "ID PLAYER CURRENCY AMOUNT GATEWAY [--dry-run] " METADATA_USAGE, 5, 5, CTL_PLATFORM,
     ctl_deposit, "Credit a deposit received through GATEWAY."},
    {"withdrawal add",
     "ID PLAYER CURRENCY AMOUNT GATEWAY [--expires-s N | --no-expiry] [--resent] " METADATA_USAGE,
     5, 5, CTL_PLATFORM, ctl_withdrawal_add,
     "Hold AMOUNT until the withdrawal is confirmed, is cancelled or expires (by default after 7 "
     "days). --resent books one that was accepted before a restore."},
    {"withdrawal confirm", "ID [AMOUNT] [--player PLAYER] [--gateway ID] [--reason TEXT]", 1, 2,
     CTL_PLATFORM, ctl_withdrawal_confirm,
     "Confirm that the withdrawal, or AMOUNT of it, was paid out. Use a key of the principal that "
     "created it, unless the gateway has shared ids. --player is required if ids are scoped by "
     "player."},
    {"withdrawal cancel", "ID [--player PLAYER] [--gateway ID] [--reason TEXT]", 1, 1, CTL_PLATFORM,
     ctl_withdrawal_cancel, "Cancel a withdrawal and release its hold."},
    {0},
};
