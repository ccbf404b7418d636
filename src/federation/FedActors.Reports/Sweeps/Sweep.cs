namespace FedActors.Reports.Sweeps;

/// <param name="Rungs">
/// The number of rounds at each rung of successive halving. The best third of a rung's trials advance to the next rung.
/// </param>
internal sealed record Sweep(IReadOnlyList<Trial> Trials, IReadOnlyList<int> Rungs)
{
    /// <summary>
    /// The reduction factor of successive halving. Each rung divides the number of trials by this factor and multiplies the
    /// number of rounds by it.
    /// </summary>
    private const int Factor = 3;

    public const int TrialsMax = 10_000;

    /// <summary>Returns every combination of the listed values, with the last setting changing fastest.</summary>
    /// <exception cref="FormatException">There are too many combinations, or a setting is a range.</exception>
    public static IReadOnlyList<Trial> Grid(IReadOnlyList<SweptSetting> settings)
    {
        if (settings.FirstOrDefault(setting => setting.Range is not null) is { } drawn)
        {
            throw new FormatException($"{drawn.Path} is a range, which a grid search cannot enumerate: list the values, or use "
                + "--search random or --search halving.");
        }

        double count = settings.Aggregate(1.0, (product, setting) => product * setting.Values.Count);
        IEnumerable<IReadOnlyList<string>> all = settings.Aggregate(
            (IEnumerable<IReadOnlyList<string>>)[[]], (sets, setting) => sets.SelectMany(_ => setting.Values, (set, value) => (IReadOnlyList<string>)[.. set, setting.Assign(value)]));
        return count > TrialsMax ? throw new FormatException($"{count:0} combinations exceed the limit of {TrialsMax}; try "
            + "fewer values, or --search random.") : Number(all);
    }

    /// <summary>
    /// Samples each setting independently. Duplicates are redrawn, so a small search space may yield fewer trials.
    /// </summary>
    public static IReadOnlyList<Trial> Random(IReadOnlyList<SweptSetting> settings, int count, ulong seed)
    {
        var seen = new HashSet<string>();
        var sets = new List<IReadOnlyList<string>>();
        for (int i = 0; sets.Count < count && i < 20 * count; i++)
        {
            var random = new SeededRandom(seed, i, 0, RandomPurpose.Sweep);
            string[] set = [.. settings.Select(setting => setting.Draw(random))];
            if (seen.Add(string.Join('\n', set)))
            {
                sets.Add(set);
            }
        }

        return Number(sets);
    }

    public static Sweep Whole(IReadOnlyList<Trial> trials, int rounds) => new(trials, [rounds]);

    /// <summary>
    /// Creates a successive-halving sweep. All trials train for a few rounds. At each later rung, the best third train three
    /// times as long, until the last three trials train for all rounds.
    /// </summary>
    public static Sweep Halving(IReadOnlyList<Trial> trials, int rounds)
    {
        var rungs = new List<int> { rounds };
        for (int left = trials.Count; left > Factor && rungs[0] > 1; left = Next(left))
        {
            rungs.Insert(0, (rungs[0] + Factor - 1) / Factor);
        }

        return new Sweep(trials, rungs);
    }

    public int Runs => Rungs.Aggregate((Sum: 0, Left: Trials.Count), (all, _) => (all.Sum + all.Left, Next(all.Left))).Sum;

    public IEnumerable<TrialResult> Run(Func<Trial, int, TrialResult> train)
    {
        IReadOnlyList<Trial> left = Trials;
        foreach (int rounds in Rungs)
        {
            var results = new List<TrialResult>();
            foreach (Trial trial in left)
            {
                results.Add(train(trial, trial.Rounds ?? rounds));
                yield return results[^1];
            }

            left = [.. Ranked(results).Take(Next(left.Count)).Select(result => result.Trial)];
        }
    }

    /// <summary>
    /// Ranks the trials, best first: by the highest rung reached, then by metric value. Trials without a value come last.
    /// </summary>
    public static IReadOnlyList<TrialResult> Ranked(IEnumerable<TrialResult> results) =>
    [
        .. results.GroupBy(result => result.Trial, (_, runs) => (Turns: runs.Count(), Last: runs.Last()))
            .OrderBy(trial => trial.Last.Value is null).ThenByDescending(trial => trial.Turns)
            .ThenBy(trial => trial.Last.Goal.IsMoreBetter ? -trial.Last.Value : trial.Last.Value).ThenBy(trial => trial.Last.Trial.Number).Select(trial => trial.Last),
    ];

    private static int Next(int left) => (left + Factor - 1) / Factor;

    private static IReadOnlyList<Trial> Number(IEnumerable<IReadOnlyList<string>> sets) => [.. sets.Select((set, i) => new Trial(i + 1, set))];
}
