using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site budget</c>: shows what each data set has spent of its privacy budgets.</summary>
internal static class BudgetCommand
{
    public static Command Build() => new DocumentedCommand(
        "budget", "Show the privacy budget that is spent, reserved and left, and the private runs that were answered.",
        "fedactors site budget --kit kits/anna").AtSite((_, parsed) =>
    {
        NodeOptions node = NodeReader.Read(ConfigurationLoader.Load(SiteCommand.FileOf(parsed), parsed.Settings));
        (string Name, PrivateLedger Ledger, ClientLevel Client)[] sets =
        [
            .. from name in node.DataSets.Select(set => (string?)set.Name).Prepend(null)
               let own = node.WithDataSet(name)
               where own is not null
               select (name ?? DataSetRules.DefaultName, new PrivateLedger(own.State, ExampleLedger.In(own.State), own.Rules),
                   ClientLevel.Read(own)),
        ];
        JsonAnswer.Print(
            parsed,
            () => new JsonObject().And("dataSets", JsonAnswer.List(sets, set => new JsonObject
            {
                ["name"] = set.Name, ["spent"] = set.Ledger.Spent, ["delta"] = set.Ledger.Delta,
                ["budget"] = JsonSerializer.SerializeToNode(set.Ledger.Total, PrivateJson.Default.BudgetBalance!),
                ["countOffer"] = JsonSerializer.SerializeToNode(set.Ledger.Offer, PrivateJson.Default.BudgetBalance!),
                ["runs"] = JsonAnswer.List(set.Ledger.Runs, JsonOf), ["reserved"] = JsonAnswer.List(set.Ledger.Reserved, JsonOf),
                ["clientLevel"] = new JsonObject
                {
                    ["spent"] = set.Client.Spent, ["delta"] = set.Client.Delta, ["epsilonMax"] = set.Client.EpsilonMax,
                },
            })),
            sets.SelectMany(set => Lines(set.Name, set.Ledger).Concat(set.Client.Describe())).Select(SafeText.Visible));
    });

    private static JsonNode? JsonOf(PaidRun run) => JsonSerializer.SerializeToNode(run, PrivateJson.Default.PaidRun);

    private static IEnumerable<string> Lines(string name, PrivateLedger ledger) =>
    [
        $"Data set {name}: " + (ledger.Total is { } total ? $"{total}."
            : $"epsilon {ledger.Spent:0.##} spent at delta {ledger.Delta:0.##e0}. To limit it, set "
                + "node.example-privacy.epsilon-max."),
        .. ledger.Offer is { } offer ? [$"Offer of counts: {offer}."] : Array.Empty<string>(),
        .. ledger.Reserved.Select(run =>
            $"Of what is left, run {SafeText.Line(run.Run)} has reserved epsilon {run.Epsilon} until it is answered or ends."),
        .. ledger.Runs is [] ? [] : StudyText.Table(
        [
            ["run", "by", "epsilon", ""],
            .. ledger.Runs.Select(run => new[]
            {
                SafeText.Line(run.Run), SafeText.Line(run.By ?? "-"), $"{run.Epsilon}",
                run.IsRepeat ? "stored answer" : run.IsOffer ? "offer" : "",
            }),
        ]),
    ];

    /// <summary>Client-level privacy protects the site as a whole, so its epsilon is not added to the other.</summary>
    private sealed record ClientLevel(double Spent, double Delta, double? EpsilonMax)
    {
        public static ClientLevel Read(NodeOptions node)
        {
            SitePolicy policy = node.Rules.Policy ?? new();
            double spent = FileSiteMemory.ReadSpent(node.State).Epsilon(policy.TotalDelta);
            return new(spent, policy.TotalDelta, policy.TotalEpsilonMax);
        }

        public string[] Describe() => this switch
        {
            { EpsilonMax: { } max } => [$"Client-level privacy: epsilon {Spent:0.##} of {max} spent at delta {Delta:0.##e0}."],
            { Spent: > 0 } =>
            [
                $"Client-level privacy, which is counted apart: epsilon {Spent:0.##} spent at delta {Delta:0.##e0}. To limit it, "
                + "set node.policy.privacy.total-epsilon-max.",
            ],
            _ => [],
        };
    }
}
