using System.Globalization;
using System.Text.RegularExpressions;

namespace FedActors.Promises.Tests;

/// <summary>One promise for one kind of model.</summary>
internal sealed record Cell(Check Check, Kind Kind)
{
    /// <summary>Replaces the usual draws with <c>CHECKS/KINDS/SEEDS</c>, such as <c>dropout,newcomer/all/1-20</c>.</summary>
    public const string Variable = "FEDACTORS_CHECKS";

    public static IEnumerable<Cell> Applicable =>
        from kind in Kind.All from check in Check.All where check.FindExemption(kind) is null select new Cell(check, kind);

    public KnownGap[] Gaps => [.. KnownGaps.All.Where(gap => gap.Check == Check.Name && gap.Subject == Kind.Name)];

    /// <summary>
    /// The seeds of every test run: the first ones, one for each variant that no earlier kind has, and all that have ever failed.
    /// </summary>
    public IEnumerable<int> UsualSeeds => Enumerable.Range(1, Check.CountSeeds(Kind))
        .Union(ListSeedsOfNewVariants()).Union(FailedDraws.ListSeeds(Check.Name, Kind.Name));

    /// <summary>Null unless a variant of this cell passes only through a warning.</summary>
    public WarnedPass? WarnedPass => Check.WarnedPass is { } pass && pass.Covers(Kind) ? pass : null;

    public static Cell Find(string check, string kind) =>
        Applicable.Single(cell => cell.Check.Name == check && cell.Kind.Name == kind);

    /// <exception cref="FormatException">The text is invalid, or selects nothing.</exception>
    public static (Cell Cell, int Seed)[] Select(string text)
    {
        Match parts = Regex.Match(text, @"^([^/]+)/([^/]+)/(?<seed>[1-9][0-9]{0,8})(?:-(?<seed>[1-9][0-9]{0,8}))?$");
        if (!parts.Success)
        {
            throw new FormatException($"{Variable} is {text}; expected CHECKS/KINDS/SEEDS, such as dropout/all/1-20.");
        }

        string[] checks = SelectNames(parts.Groups[1].Value, [.. Check.All.Select(check => check.Name)]);
        string[] kinds = SelectNames(parts.Groups[2].Value, [.. Kind.All.Select(kind => kind.Name)]);
        int[] seeds = [.. parts.Groups["seed"].Captures.Select(seed => int.Parse(seed.Value, CultureInfo.InvariantCulture))];
        (Cell, int)[] selected =
        [
            .. from seed in Enumerable.Range(seeds[0], Math.Max(0, seeds[^1] - seeds[0] + 1))
               from cell in Applicable
               where checks.Contains(cell.Check.Name) && kinds.Contains(cell.Kind.Name)
               select (cell, seed),
        ];
        return selected is []
            ? throw new FormatException($"{Variable} is {text}, which selects no check that applies.")
            : selected;
    }

    /// <summary>Passes, fails, or skips the test as a known gap.</summary>
    public void Verify(int seed)
    {
        Kind.RequireTools();
        Exception? error = Record.Exception(() => Check.Variants.Run(Kind, seed));
        string? reason = (error as BrokenPromiseException)?.Reason.ToString();
        string found = reason is null ? $"{error}" : $"{reason}: {error!.Message}";
        string detail = $"To repeat: {Variable}={Check.Name}/{Kind.Name}/{seed} ./fedactors test CommonCheck\n{found}";
        Assert.True(error is null or BrokenPromiseException, detail);
        Array.Find(Gaps, gap => gap.Seed == seed)?.Confirm(reason, detail);

        // A sweep meets a gap again with other seeds. A usual seed that begins to fail is a regression.
        if (!UsualSeeds.Contains(seed))
        {
            Array.Find(Gaps, gap => gap.Reason == reason)?.Confirm(reason, detail);
        }

        bool isKnownToWarn = Check.Variants.Choose(Kind, seed).Equals(WarnedPass?.Variant);
        if (error is BrokenPromiseException { Reason: Reason.OnlyWarned })
        {
            TestContext.Current.TestOutputHelper?.WriteLine(WarnedPass.Marker + error.Message);
            Assert.True(isKnownToWarn || !UsualSeeds.Contains(seed), $"The manual must say so: add a WarnedPass. {detail}");
            return;
        }

        Assert.True(error is null, detail);
        Assert.False(isKnownToWarn, $"The check passes without a warning, so narrow or delete its WarnedPass. {detail}");
    }

    /// <summary>The first kinds train fastest, so they draw the most variants.</summary>
    private IEnumerable<int> ListSeedsOfNewVariants()
    {
        IEnumerable<Kind> earlier = Kind.All.TakeWhile(kind => kind != Kind).Where(kind => Check.FindExemption(kind) is null);
        object[] own = Check.Variants.List(Kind);
        return own.Except(earlier.SelectMany(Check.Variants.List)).Select(variant => 1 + Array.IndexOf(own, variant));
    }

    private static string[] SelectNames(string text, string[] known)
    {
        string[] names = text == "all" ? known : text.Split(',');
        return names.Except(known).FirstOrDefault() is { } unknown
            ? throw new FormatException($"{Variable} names {unknown}; expected all, or some of {string.Join(',', known)}.")
            : names;
    }
}
