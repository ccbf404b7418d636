using FedActors.Sites.Account;

namespace FedActors.Cli.Site;

/// <summary>A steward's decisions on changes of sites: <c>fedactors site consent</c>, and <c>approve --without</c>.</summary>
internal static class ChangeCommands
{
    public static readonly Option<string?> Without = Options.Text(
        "--without", "SITE", "Decide instead on masked runs without this revoked site, which reveal its totals.");

    public static Command BuildConsent()
    {
        Option<bool> withdraw = Options.Flag("--withdraw", "Say no. Runs that would reveal the site's totals then wait or fail.");
        return new DocumentedCommand("consent", "Let masked runs add this site, or do without it while it is absent. Results "
            + "with and without a site reveal its totals. This does not grant own-sums.",
            "fedactors site consent --kit kits/anna", "fedactors site consent --withdraw --kit kits/anna")
        {
            withdraw, DecisionCommands.Reason, DecisionCommands.By,
        }.AtSite((site, parsed) =>
        {
            NodeOptions node = site.ReadNode();
            bool consents = !parsed.GetValue(withdraw);
            using var statements = new StatementSender(node, SiteCommand.FileOf(parsed), parsed.Settings);
            string person = DecisionCommands.PersonOf(parsed);
            Print(parsed, statements.Consent(consents, person, parsed.GetValue(DecisionCommands.Reason)));
            if (!consents && OwnStatement.ListOwnSums(node) is not [])
            {
                ErrorLine.Warn(["own-sums in node.policy.permissions still lets a model's run do without this site."]);
            }
        });
    }

    public static void DecideRemoval(SiteRecords site, ParseResult parsed, string removed, Verdict verdict)
    {
        using var statements = new StatementSender(site.ReadNode(), SiteCommand.FileOf(parsed), parsed.Settings);
        string person = DecisionCommands.PersonOf(parsed);
        Print(parsed, statements.DecideRemoval(removed, verdict, person, parsed.GetValue(DecisionCommands.Reason)));
    }

    private static void Print(ParseResult parsed, Approval decision) => JsonAnswer.Print(
        parsed, () => AccountJson.WriteChange(decision), SafeText.Line($"{decision.Change!.Describe(decision)}."));
}
