namespace FedActors.Reports.Sweeps;

/// <param name="Rungs">For how many rounds each turn trains. Of the trials of a turn the best third comes to the next.</param>
internal sealed record Sweep(IReadOnlyList<Trial> Trials, IReadOnlyList<int> Rungs)
{
    /// <summary>Of so many trials one comes to the next turn, which trains for that many times the rounds.</summary>
    private const int Factor = 3;

    public const int TrialsMax = 10_000;

    /// <summary>Every combination of the listed values, the last setting changing fastest.</summary>
    /// <exception cref="FormatException">There are too many, or a range is among them.</exception>
    public static IReadOnlyList<Trial> Grid(IReadOnlyList<SweptSetting> settings)
    {
        if (settings.FirstOrDefault(setting => setting.Range is not null) is { } drawn)
        {
            throw new FormatException($"{drawn.Path} is a range, of which a grid cannot try every number: list values, or say --search random or halving.");
        }

        double count = settings.Aggregate(1.0, (product, setting) => product * setting.Values.Count);
        IEnumerable<IReadOnlyList<string>> all = settings.Aggregate(
            (IEnumerable<IReadOnlyList<string>>)[[]], (sets, setting) => sets.SelectMany(_ => setting.Values, (set, value) => (IReadOnlyList<string>)[.. set, setting.Assign(value)]));
        return count > TrialsMax ? throw new FormatException($"{count:0} combinations are more than {TrialsMax}; try fewer values, or --search random.") : Number(all);
    }

    /// <summary>Values drawn for each setting by itself; a set that came before is drawn again, unless there are no others.</summary>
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

    /// <summary>Successive halving: all trials train for a few rounds, and the best third of each turn for three times as many, until the last three train to the end.</summary>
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

    /// <summary>The best first: who came through most turns, then by value; whoever has none comes last.</summary>
    public static IReadOnlyList<TrialResult> Ranked(IEnumerable<TrialResult> results) =>
    [
        .. results.GroupBy(result => result.Trial, (_, runs) => (Turns: runs.Count(), Last: runs.Last()))
            .OrderBy(trial => trial.Last.Value is null).ThenByDescending(trial => trial.Turns)
            .ThenBy(trial => trial.Last.Goal.IsMoreBetter ? -trial.Last.Value : trial.Last.Value).ThenBy(trial => trial.Last.Trial.Number).Select(trial => trial.Last),
    ];

    private static int Next(int left) => (left + Factor - 1) / Factor;

    private static IReadOnlyList<Trial> Number(IEnumerable<IReadOnlyList<string>> sets) => [.. sets.Select((set, i) => new Trial(i + 1, set))];
}
