using FedActors.Sites.Account;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site budget</c>: shows the site's <see cref="SiteAccount"/>.</summary>
internal static class BudgetCommand
{
    public static Command Build() => new DocumentedCommand(
        "budget", "Show what all runs have disclosed about one person, and the privacy budget that is left.",
        "fedactors site budget --kit kits/anna").AtSite((site, parsed) =>
    {
        var account = SiteAccount.Read(site.ReadNode());
        JsonAnswer.Print(parsed, () => AccountJson.Write(account), AccountText.Describe(account));
    });
}
