using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Account;

/// <summary>Puts a <see cref="SiteAccount"/> into words, for the terminal and the site's page.</summary>
internal static class AccountText
{
    public static IEnumerable<string> Describe(SiteAccount account) => DescribeBound(account)
        .Concat(account.DataSets.SelectMany(set => DescribeDataSet(account, set).Prepend("")))
        .Concat(ListAssumptions(account).SelectMany((text, i) => i == 0 ? ["", text] : new[] { text }))
        .Select(SafeText.Visible);

    public static IEnumerable<string> ListAssumptions(SiteAccount account)
    {
        if (account.DataSets.Select(set => set.LostRun).OfType<string>().ToArray() is [_, ..] lost)
        {
            yield return "The node's state was lost or restored from an older backup, so this account is incomplete. It lacks "
                + $"{Quote.List(lost)}, and maybe other runs.";
        }

        if (account.Charges.DistinctBy(charge => charge.DataSet).Count() > 1)
        {
            yield return "The total is for a person who is in every data set, so it can exceed each one's limit.";
        }

        if (account.DataSets.SelectMany(set => set.Ledger.Runs).Min(run => run.Colluders) is { } colluders)
        {
            yield return $"Shared noise holds while at most {Figures.Count(colluders, "other site")} may help the seed node.";
        }

        if (account.DataSets.SelectMany(set => set.RevealingRuns).ToArray() is [_, ..] runs)
        {
            yield return $"Despite masks, the seed node may know this site's own sums from {Quote.List(runs)}, as "
                + $"{SiteConsent.Setting} allows.";
        }

        foreach (Approval decision in account.Changes)
        {
            yield return $"{decision.Change!.Describe(decision)} on {decision.Time:yyyy-MM-dd}.";
        }

        if (account.Charges.Any(charge => charge.IsOfSite))
        {
            yield return "Client-level noise relies on those who add it: the seed node, or the other sites. A masked "
                + "round counts only if this site helped to unmask it.";
        }

        if (account.Disclosures.Any(each => each.Noise is ReleaseNoise.Row or ReleaseNoise.Site))
        {
            yield return "Example-level and client-level noise do not hide the numbers of rows that training reports.";
        }

        if (account.Charges.Any(charge => charge is { Unit: null, IsOfSite: false }))
        {
            yield return "Charges of earlier releases count as they were booked. They may have protected only single rows.";
        }
    }

    private static IEnumerable<string> DescribeBound(SiteAccount account)
    {
        const string Subject = "Disclosed about one person";
        string noisy = account.NoisyEpsilon is { } epsilon
            ? $"at most epsilon {FormatEpsilon(epsilon)} at delta {account.Delta:0.##e0}"
            : "unknown, because the records do not show what every use of noise has cost a person";
        string exact = $"{Subject}: unbounded, because {Figures.Count(account.Exact.Count, "run")} sent exact results.";
        return (account.Bound, account.Charges) switch
        {
            (PersonBound.Unbounded, []) => [exact],
            (PersonBound.Unbounded, _) => [exact, $"By the runs with noise alone: {noisy}."],
            (PersonBound.Bounded, []) => [$"{Subject}: nothing."],
            _ => [$"{Subject}: {noisy}."],
        };
    }

    private static IEnumerable<string> DescribeDataSet(SiteAccount account, DataSetAccount set) =>
    [
        $"Data set {set.Name}: {DescribeBudget(set)}.",
        .. DescribeOtherLimits(set),
        DescribePerson(account.FindPerson(set)),
        .. account.ListFormerPeople(set).Select(former =>
            $"A person used to be {former.Person}. For such a person, the noise's epsilon is {FormatEpsilon(former.Epsilon)}."),
        .. Tabulate(["noise for", "epsilon", "factor", "for a person"], ListUnits(account, set)),
        .. Tabulate(["run", "by", "epsilon", "", "noise for", "day"], ListRuns(set)),
    ];

    private static string DescribeBudget(DataSetAccount set)
    {
        string exact = set.Disclosures.Any(each => each.Noise == ReleaseNoise.None) ? "unbounded. Apart from exact runs, " : "";
        return (set.Ledger.Total, set.Ledger.Spent) switch
        {
            _ when !set.IsOffered => "no longer offered",
            ({ } total, _) => $"{exact}{total}",
            (null, 0) => "no limit for a person. To set one, use node.example-privacy.epsilon-max",
            (null, var spent) => $"{exact}epsilon {FormatEpsilon(spent)} spent at delta {set.Ledger.Delta:0.##e0}. "
                + "To limit it, set node.example-privacy.epsilon-max",
        };
    }

    private static IEnumerable<string> DescribeOtherLimits(DataSetAccount set)
    {
        if (set.Ledger.Offer is { } offer)
        {
            yield return $"Offer of counts: {offer}.";
        }

        foreach (PaidRun run in set.Ledger.Reserved)
        {
            yield return $"Of what is left, run {SafeText.Line(run.Run)} has reserved epsilon {run.Epsilon} "
                + "until it is answered or ends.";
        }

        double delta = set.Policy.TotalDelta, spent = set.SiteLevel.Epsilon(delta);
        if (set.Policy.TotalEpsilonMax is { } max)
        {
            yield return $"Client-level privacy: epsilon {spent:0.##} of {max} spent at delta {delta:0.##e0}.";
        }
        else if (spent > 0)
        {
            yield return $"Client-level privacy: epsilon {spent:0.##} spent at delta {delta:0.##e0}. To limit it, set "
                + "node.policy.privacy.total-epsilon-max.";
        }
    }

    private static string DescribePerson(ProtectedUnit person) => person == ProtectedUnit.Row
        ? "A person is one row or image. If people have several rows, set data.csv.group to see what they have paid."
        : $"A person is {person}.";

    private static IEnumerable<string[]> ListUnits(SiteAccount account, DataSetAccount set) =>
        from charge in account.Charges
        where charge.DataSet == set.Name
        let unit = charge.IsOfSite ? DescribeNoise(ReleaseNoise.Site) : DescribeUnit(charge.Unit)
        group charge by (Unit: unit, charge.Factor) into same
        select new[]
        {
            same.Key.Unit, FormatEpsilon(account.Compose([.. same.Select(charge => charge with { Factor = 1 })])),
            same.Key.Factor is { } factor ? $"{factor}" : "unknown", FormatEpsilon(account.Compose([.. same])),
        };

    private static IEnumerable<string[]> ListRuns(DataSetAccount set) =>
    [
        .. set.Disclosures.Where(each => !IsPaidRun(set, each)).Select(each => new[]
        {
            SafeText.Line(each.Run), "-", each.Noise == ReleaseNoise.None ? "unbounded" : "see above",
            each.Noise switch { ReleaseNoise.None => "exact", ReleaseNoise.Person => "", _ => "training" },
            DescribeNoise(each.Noise), $"{each.Time:yyyy-MM-dd}",
        }),
        .. set.Ledger.Runs.Select(run => new[]
        {
            SafeText.Line(run.Run), SafeText.Line(run.By ?? "-"), $"{run.Epsilon}",
            run switch { { IsRepeat: true } => "stored answer", { IsOffer: true } => "offer", _ => "" },
            DescribeUnit(run.Unit), $"{run.Day:yyyy-MM-dd}",
        }),
    ];

    private static bool IsPaidRun(DataSetAccount set, Disclosure disclosure) =>
        disclosure.Noise == ReleaseNoise.Person && set.Ledger.Runs.Any(run => run.Run == disclosure.Run);

    private static string DescribeUnit(ProtectedUnit? unit) => unit?.ToString() ?? "not recorded";

    private static string DescribeNoise(ReleaseNoise noise) => noise switch
    {
        ReleaseNoise.Row => DescribeUnit(ProtectedUnit.Row),
        ReleaseNoise.Site => "the whole site",
        _ => "-",
    };

    /// <summary>Rounds up, so that the figure remains a bound.</summary>
    private static string FormatEpsilon(double? epsilon) =>
        epsilon is { } known ? $"{Math.Ceiling(100 * known) / 100}" : "unknown";

    private static IEnumerable<string> Tabulate(string[] header, IEnumerable<string[]> rows) =>
        rows.ToArray() is [_, ..] all ? ["", .. StudyText.Table([header, .. all])] : [];
}
