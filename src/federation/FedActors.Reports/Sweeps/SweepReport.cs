namespace FedActors.Reports.Sweeps;

/// <summary>Renders a sweep as HTML, CSV and JSON.</summary>
internal sealed record SweepReport(string Name, string Description, ulong Seed, IReadOnlyList<SweptSetting> Settings, IReadOnlyList<TrialResult> Results, string Command)
{
    private const double Width = 420, Height = 220, Left = 58, Right = 16, Top = 12, Bottom = 40, DotMin = 3;

    public IReadOnlyList<TrialResult> Ranked { get; } = Sweep.Ranked(Results);

    /// <summary>The best trial's last run, or null if no trial could be evaluated.</summary>
    public TrialResult? Best => Ranked[0].Value is null ? null : Ranked[0];

    public ModelMeasure By => Ranked[0].By;

    public MetricGoal Goal => Ranked[0].Goal;

    public static string Show(ModelMeasure by, double? value) =>
        value is null ? "-" : by is ModelMeasure.Loss or ModelMeasure.MeanAbsoluteError or ModelMeasure.R2 or ModelMeasure.Named ? Figures.Loss(value) : Figures.Percent(value);

    public string Show(double? value) => Show(By, value);

    /// <summary>Returns warnings that explain why the ranking may be misleading.</summary>
    public IEnumerable<string> Doubts()
    {
        foreach (int setting in Enumerable.Range(0, Settings.Count).Where(ChangesNothing))
        {
            yield return $"{Settings[setting].Path} made no difference to the model: trials that differ only in this setting "
                + "have exactly the same loss. It may have no effect in combination with the other settings.";
        }

        if (Results.Select(result => result.Examples).OfType<long>().Distinct().Order().ToArray() is [var least, .., var most])
        {
            yield return $"The trials were evaluated on different numbers of examples, from {least} to {most}.";
        }
    }

    public static string ValueOf(Trial trial, int setting) => trial.Settings[setting][(trial.Settings[setting].IndexOf('=', StringComparison.Ordinal) + 1)..].Trim('"');

    public string Csv()
    {
        var text = new StringBuilder($"trial,rounds,{string.Join(',', Settings.Select(setting => ReportTables.Quote(setting.Path)))},value,accuracy,loss,seconds,end\n");
        foreach (TrialResult result in Results)
        {
            IEnumerable<string> values = Settings.Select((_, i) => ReportTables.Quote(ValueOf(result.Trial, i)));
            text.Append(CultureInfo.InvariantCulture,
                $"{result.Trial.Number},{result.Rounds},{string.Join(',', values)},{result.Value},{result.Accuracy},{result.Loss},{result.Seconds:0.###},{ReportTables.Quote(result.EndReason)}\n");
        }

        return text.ToString();
    }

    public string Json() => JsonSerializer.Serialize(new
    {
        scenario = Name,
        seed = Seed,
        by = Goal.Name,
        best = Best?.Trial.Number,
        doubts = Doubts(),
        runs = Results.Select(result => new
        {
            trial = result.Trial.Number,
            rounds = result.Rounds,
            settings = Settings.Select((setting, i) => (setting.Path, Value: ValueOf(result.Trial, i))).ToDictionary(set => set.Path, set => set.Value),
            value = result.Value,
            accuracy = Finite(result.Accuracy),
            loss = Finite(result.Loss),
            seconds = result.Seconds,
            endReason = result.EndReason,
            endDetail = result.EndDetail,
        }),
    }, AnonymousJson.Options);

    public ComparisonPage Page()
    {
        TrialResult[] shown = [.. Results.Where(result => result.Value is not null)];
        return new ComparisonPage(Name, Description)
        {
            Tables = [Tabulate()],
            Charts = [.. Settings.Select((setting, index) => (setting.Path, Draw(index, shown)))],
            Files = [(ReportWriter.TableName, Csv()), (ReportWriter.SummaryName, Json() + "\n")],
            Command = Command,
        };
    }

    private ComparisonTable Tabulate()
    {
        List<(string Head, Func<TrialResult, string> Cell)> columns = [(Goal.Name, result => Show(result.Value))];
        foreach ((int index, SweptSetting setting) in Settings.Index())
        {
            columns.Add((setting.Path, result => ValueOf(result.Trial, index)));
        }

        if (By != ModelMeasure.Loss)
        {
            columns.Add(("loss", result => Figures.Loss(result.Loss)));
        }

        columns.Add(("rounds", result => $"{result.Rounds}"));
        columns.Add(("trial", result => $"{result.Trial.Number}"));
        if (Results.Any(result => result.Reason != RunEndReason.RoundsDone))
        {
            columns.Add(("ended", result => result.EndReason));
        }

        string order = Goal.IsMoreBetter ? "" : ", lower is better";
        string seed = Settings.Any(setting => setting.Path == "seed") ? "" : $" All trials use random seed {Seed}.";
        return new ComparisonTable(
            "Trials, best first", [.. columns.Select(column => column.Head)],
            [.. Ranked.Select(result => columns.Select(column => column.Cell(result)).ToArray())],
            [$"Ranked by {Goal.Name}{order}.{seed}", .. Doubts()]);
    }

    /// <summary>Draws a scatter plot of the metric against one setting. Runs that trained longer have larger dots.</summary>
    private string Draw(int setting, TrialResult[] shown)
    {
        if (Best is not { } best)
        {
            return "<p class=\"soft\">No trial produced a model that could be evaluated.</p>\n";
        }

        int[] turns = [.. shown.Select(result => result.Rounds).Distinct().Order()];
        SweptRange? range = Settings[setting].Range;
        string[] names = [.. Settings[setting].Values.Select(value => value.Trim('"'))];
        Axis along = range is null ? new Axis(Left, Width - Right, -0.5, names.Length - 0.5, names.Length) : new Axis(Left, Width - Right, Place(range.Low), Place(range.High), 5, range.IsWhole && !range.IsLogarithmic);
        var up = new Axis(Height - Bottom, Top, shown.Min(result => result.Value!.Value), shown.Max(result => result.Value!.Value), 4);
        var svg = new SvgCanvas(Width, Height, Settings[setting].Path, $"{Goal.Name} of {shown.Length} runs, best {Show(best.Value)} at {ValueOf(best.Trial, setting)}");
        foreach (double tick in up.Ticks)
        {
            svg.Line(Left, up[tick], Width - Right, up[tick], "grid");
            svg.Text(Left - 6, up[tick] + 4, "tick end", Show(tick));
        }

        foreach ((double at, string name) in range is null
            ? names.Select((name, i) => ((double)i, ShownText.Shorten(name, 14)))
            : along.Ticks.Where(tick => !range.IsLogarithmic || Math.Abs(tick - Math.Round(tick)) < 1e-9).Select(tick => (tick, $"{(range.IsLogarithmic ? Math.Pow(10, tick) : tick):0.######}{range.Unit}")))
        {
            svg.Text(along[at], Height - Bottom + 18, "tick middle", name);
        }

        foreach (TrialResult result in shown)
        {
            string value = ValueOf(result.Trial, setting);
            double at = range is null ? Array.IndexOf(names, value) : Place(double.Parse(value[..^range.Unit.Length], CultureInfo.InvariantCulture));
            svg.Dot(along[at], up[result.Value!.Value], DotMin + (result.Trial.Rounds is null ? Array.IndexOf(turns, result.Rounds) : 0) + (result == best ? 1 : 0), result == best ? "best" : "point",
                $"{value}: {Show(result.Value)} after {result.Rounds} rounds, trial {result.Trial.Number}");
        }

        svg.Text(Width - Right, Height - 4, "tick end",
            $"after {(best.Trial.Rounds is null ? InvariantText.Join(", ", turns) : $"{turns[0]} to {turns[^1]}")} rounds");
        return svg.Finish();

        double Place(double value) => range is { IsLogarithmic: true } ? Math.Log10(value) : value;
    }

    private bool ChangesNothing(int setting)
    {
        var rivals = Results.GroupBy(result => (result.Rounds, Others: string.Join('\n', result.Trial.Settings.Where((_, i) => i != setting))))
            .Where(same => same.Count() > 1 && same.Any(result => Finite(result.Loss) is not null)).ToList();
        return rivals.Count > 0 && rivals.All(same => same.DistinctBy(result => result.Loss).Count() == 1);
    }

    private static double? Finite(double? value) => value is { } number && double.IsFinite(number) ? number : null;
}
