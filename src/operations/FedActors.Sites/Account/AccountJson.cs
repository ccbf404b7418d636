using System.Text.Json.Nodes;
using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Account;

/// <summary>Writes a <see cref="SiteAccount"/> with all that another accountant needs to recompute it.</summary>
internal static class AccountJson
{
    public static JsonObject Write(SiteAccount account) => new()
    {
        ["person"] = new JsonObject
        {
            ["bound"] = SettingType.Kebab(account.Bound),
            ["epsilon"] = account.Bound == PersonBound.Bounded ? account.NoisyEpsilon : null,
            ["noisyEpsilon"] = account.NoisyEpsilon, ["delta"] = account.Delta, ["accountant"] = "rdp",
            ["assumptions"] = WriteList(AccountText.ListAssumptions(account), text => text),
        },
        ["charges"] = WriteList(account.Charges, WriteCharge),
        ["disclosures"] = WriteList(account.Disclosures, each => WriteDisclosure(account, each)),
        ["dataSets"] = WriteList(account.DataSets, set => WriteDataSet(account, set)),
        ["siteChanges"] = WriteList(account.Changes, WriteChange),
    };

    public static JsonObject WriteChange(Approval decision) => new()
    {
        ["site"] = decision.Change!.Site, ["isRemoval"] = decision.Change.RemovedKey is not null,
        ["isAllowed"] = decision.Verdict == Verdict.Approved, ["by"] = decision.By, ["time"] = decision.Time,
    };

    /// <summary>The log names a run's mechanism. Whether its noise was for whole people follows from the run's unit.</summary>
    private static JsonNode? WriteDisclosure(SiteAccount account, Disclosure disclosure)
    {
        bool wasForRows = disclosure.Noise == ReleaseNoise.Person && account.DataSets.SelectMany(set => set.Ledger.Runs)
            .Any(run => run.Run == disclosure.Run && run.Unit?.Column is null);
        return JsonSerializer.SerializeToNode(
            wasForRows ? disclosure with { Noise = ReleaseNoise.Row } : disclosure, DisclosureJson.Default.Disclosure);
    }

    private static JsonNode WriteCharge(PersonCharge charge)
    {
        JsonNode json = JsonSerializer.SerializeToNode(charge.Line, LedgerJson.Default.LedgerLine)!;
        json["dataSet"] = charge.DataSet;
        json["unit"] = charge.IsOfSite ? new JsonObject { ["kind"] = "site" } : WriteUnit(charge.Unit);
        json["factor"] = charge.Factor;
        return json;
    }

    private static JsonObject WriteDataSet(SiteAccount account, DataSetAccount set) => new()
    {
        ["name"] = set.Name, ["spent"] = set.Ledger.Spent, ["delta"] = set.Ledger.Delta,
        ["budget"] = JsonSerializer.SerializeToNode(set.Ledger.Total, PrivateJson.Default.BudgetBalance!),
        ["countOffer"] = JsonSerializer.SerializeToNode(set.Ledger.Offer, PrivateJson.Default.BudgetBalance!),
        ["runs"] = WriteList(set.Ledger.Runs, WriteRun), ["reserved"] = WriteList(set.Ledger.Reserved, WriteRun),
        ["clientLevel"] = new JsonObject
        {
            ["spent"] = set.SiteLevel.Epsilon(set.Policy.TotalDelta), ["delta"] = set.Policy.TotalDelta,
            ["epsilonMax"] = set.Policy.TotalEpsilonMax,
        },
        ["isOffered"] = set.IsOffered, ["person"] = WriteUnit(account.FindPerson(set)),
        ["formerPeople"] = WriteList(account.ListFormerPeople(set),
            former => new JsonObject { ["person"] = WriteUnit(former.Person), ["noisyEpsilon"] = former.Epsilon }),
    };

    private static JsonNode? WriteRun(PaidRun run) => JsonSerializer.SerializeToNode(run, PrivateJson.Default.PaidRun);

    private static JsonNode? WriteUnit(ProtectedUnit? unit) =>
        JsonSerializer.SerializeToNode(unit, PrivateJson.Default.ProtectedUnit!);

    private static JsonArray WriteList<T>(IEnumerable<T> items, Func<T, JsonNode?> write) => [.. items.Select(write)];
}
