namespace FedActors.Reports.Sweeps;

/// <summary>Renders a comparison of policies as a table, a chart, CSV and JSON.</summary>
internal sealed record PolicyReport(string Name, IReadOnlyList<PolicyResult> Policies, double Target, string Command)
{
    private const double Width = 760, Height = 380, Left = 58, Right = 190, Top = 14, Bottom = 40;
    private const int Points = 120;

    // The Okabe-Ito palette, which colour-blind readers can tell apart.
    private static readonly string[] Colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#777777"];

    public string[] Heads =>
        ["policy", $"time to {Figures.Percent(Target)}", "final accuracy", "worst site", "wasted work", "duration"];

    public string Method =>
        $"Medians of {Figures.Count(Policies[0].Runs.Count, "random seed")} in virtual time, with their range.";

    public IEnumerable<string[]> Rows => Policies.OrderBy(policy => policy.Over(run => run.SecondsTo(Target)).Median)
        .ThenByDescending(policy => policy.Over(run => run.Accuracy).Median).Select(policy => new[]
    {
        policy.Name,
        Range(
            policy.Over(run => run.SecondsTo(Target)), seconds => double.IsFinite(seconds) ? Figures.Seconds(seconds) : "never"),
        Range(policy.Over(run => run.Accuracy), share => Figures.Percent(share)),
        Figures.Percent(policy.Over(run => run.WorstSite ?? double.NaN).Median),
        Figures.Percent(policy.Over(run => run.Wasted).Median),
        Figures.Seconds(policy.Over(run => run.Seconds).Median),
    });

    public IEnumerable<string> Failures => Policies.SelectMany(policy => policy.Runs.Where(run => run.Failure is not null).Take(1)
        .Select(run => $"{policy.Name} failed with random seed {run.Seed}: {run.Failure}"));

    public string Csv() => "policy,seed,seconds_to_target,accuracy,worst_site,wasted,seconds\n" + string.Concat(
        Policies.SelectMany(policy => policy.Runs, (policy, run) =>
            $"{ReportTables.Quote(policy.Name)},{run.Seed},{Reached(run)},{run.Accuracy},{run.WorstSite},{run.Wasted},{run.Seconds}\n"));

    public string Json() => JsonSerializer.Serialize(new
    {
        scenario = Name,
        target = Target,
        policies = Policies.Select(policy => new
        {
            name = policy.Name,
            settings = policy.Settings,
            runs = policy.Runs.Select(run => new
            {
                seed = run.Seed,
                secondsToTarget = Reached(run),
                accuracy = run.Accuracy,
                worstSite = run.WorstSite,
                wasted = run.Wasted,
                seconds = run.Seconds,
                failure = run.Failure,
            }),
        }),
    }, AnonymousJson.Options);

    public string Page() => $"""
        {ReportPage.Begin(ShownText.Escape(Name))}<header><h1>{ShownText.Escape(Name)}</h1><p>{Method}</p></header>
        <section><h2>Accuracy against time</h2><div class="scroll broad">{Chart()}</div></section>
        <section><h2>Policies,
        fastest first</h2>{ReportPage.Table(Heads, Rows.Select(row => row.Select(cell => ShownText.Escape(cell))))}
        {string.Concat(Failures.Select(failure => $"<p>{ShownText.Escape(failure)}</p>"))}</section>
        <section><h2>Run it again</h2><p><code>{ShownText.Escape(Command)}</code></p></section>
        </main>
        </body>
        </html>

        """;

    private static string Range((double Median, double Min, double Max) over, Func<double, string> show) =>
        show(over.Median) + (over.Min == over.Max ? "" : $" ({show(over.Min)} to {show(over.Max)})");

    private double? Reached(PolicyRun run) => run.SecondsTo(Target) is var seconds && double.IsFinite(seconds) ? seconds : null;

    private string Chart()
    {
        var along =
            new Axis(Left, Width - Right, 0, Policies.Max(policy => policy.Over(run => run.Seconds).Median), 6, isTight: true);
        var up = new Axis(Height - Bottom, Top, 0, 1, 5);
        var svg = new SvgCanvas(Width, Height, "Accuracy against time", Method);
        foreach (double tick in up.Ticks)
        {
            svg.Line(Left, up[tick], Width - Right, up[tick], "grid");
            svg.Text(Left - 8, up[tick] + 4, "tick end", $"{tick * 100:0} %");
        }

        along.Ticks.ToList().ForEach(tick => svg.Text(along[tick], Height - Bottom + 18, "tick middle", $"{tick:0.##}"));
        svg.Text((Left + Width - Right) / 2, Height - 4, "label middle", "virtual seconds; the grey line is the target");
        svg.Line(Left, up[Target], Width - Right, up[Target], "axis");
        foreach ((int index, PolicyResult policy) in Policies.Index())
        {
            double end = policy.Over(run => run.Seconds).Median, y = Top + 10 + (18 * index);
            var curve = Enumerable.Range(0, Points + 1).Select(point => end * point / Points)
                .Select(at => (X: along[at], Over: policy.Over(run => run.AccuracyAt(at)))).ToList();
            svg.Group(Colours[index % Colours.Length], () =>
            {
                svg.Path(curve.Select(p => (p.X, up[p.Over.Max])).Concat(curve.Select(p => (p.X, up[p.Over.Min])).Reverse()),
                    "spread");
                svg.Path(curve.Select(p => (p.X, up[p.Over.Median])), "roc");
                svg.Line(Width - Right + 12, y, Width - Right + 30, y, "roc");
                svg.Text(Width - Right + 36, y + 4, "label", ShownText.Shorten(policy.Name, 26));
            });
        }

        return svg.Finish();
    }
}
