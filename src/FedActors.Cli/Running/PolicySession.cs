using System.Globalization;

namespace FedActors.Cli.Running;

/// <summary>The part of <c>fedactors sweep</c> that compares policies by time, over several random seeds.</summary>
internal sealed class PolicySession(ParseResult parsed, string path, ScenarioOverrides overrides, string command)
    : Session(parsed)
{
    private const int SeedsUsual = 5;

    public static Option<string[]> Policies { get; } = Options.Several("--policy", "POLICY",
        "A policy to compare by time: auto, wait, fedbuff, file, or changes to the file such as 'run.deadline=3s run.late=carry'. Prefix "
        + "NAME: to label it.");

    public static Option<int?> Seeds { get; } = Options.Count(
        "--seeds", $"Compare the policies, or the combinations of --try, over this many random seeds. Default: {SeedsUsual}.");

    public static Option<string?> Target { get; } = Options.Text(
        "--target", "ACCURACY", "The accuracy whose time is compared, such as 0.9. Default: 95 % of the best final accuracy.");

    public int Execute(string[] named, string[] tries, int? seeds, string? target) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => Console.Error.WriteLine($"fedactors: stopped. To repeat the comparison: {command}");
        double? wanted = target is null
            ? null : double.TryParse(target, CultureInfo.InvariantCulture, out double share) && share is > 0 and <= 1
            ? share : throw new UsageException($"--target is {target}; expected an accuracy above 0 and at most 1, such as 0.9.");
        (string Name, IReadOnlyList<string> Settings)[] policies = Combine(named, tries);
        SettingWarnings.Report(IneffectiveSettings.InAll(Array.ConvertAll(policies, policy => Validate(policy.Settings, named))),
            Terminal.Errors);
        FederationOptions options = Scenario.ReadOptions(path, overrides).Options;
        if ((long)policies.Length * (seeds ??= SeedsUsual) > Sweep.TrialsMax)
        {
            throw new UsageException($"a comparison has at most {Sweep.TrialsMax} runs; lower --seeds.");
        }

        DownloadedImages.Require(options.Data, overrides.DataDirectory, Terminal.Errors);
        PolicyResult[] results = PolicyTrials.Run(
            path, overrides, policies, Enumerable.Range(0, seeds.Value).Select(turn => options.Seed + (ulong)turn), Progress,
            stop.Token);
        Print(new PolicyReport(options.Name, results, wanted ?? PolicyResult.TargetOf(results), command));
        return results.All(policy => policy.Runs.All(run => run.Failure is not null)) ? ExitCode.Failed : ExitCode.Done;
    });

    private (string Name, IReadOnlyList<string> Settings)[] Combine(string[] named, string[] tries)
    {
        IReadOnlyList<Trial> grid = SweepPlan.Of(path, overrides, tries, SweepPlan.Grid, trials: null, by: null).Sweep.Trials;
        return [.. named.Distinct().Select(Parse).DefaultIfEmpty((Name: "", Settings: [])).SelectMany(_ => grid, (policy, trial) =>
            (string.Join(' ', [policy.Name, .. trial.Settings]).Trim(),
                (IReadOnlyList<string>)[.. policy.Settings, .. trial.Settings]))];
    }

    /// <summary>Reads the file with a policy's settings, and returns those that have no effect.</summary>
    private IneffectiveSetting[] Validate(IReadOnlyList<string> settings, string[] named)
    {
        ScenarioOverrides changes = overrides with { Settings = [.. overrides.Settings, .. settings] };
        try
        {
            return [.. Scenario.Ineffective(path, changes).Select(found => found with { Origin = AsTyped(found.Origin) })];
        }
        catch (HoconException error)
        {
            throw new HoconException(
                [.. error.All.Select(each => new HoconException(AsTyped(each.Origin), each.Path, each.Problem))]);
        }

        // The reader attributes every change to --set.
        HoconOrigin AsTyped(HoconOrigin origin) => settings.FirstOrDefault(each => origin.File == $"--set {each}") is { } setting
            ? origin with { File = OptionOf(setting) } : origin;

        string OptionOf(string setting) =>
            named.FirstOrDefault(policy => Parse(policy).Settings is var own && own.Contains(setting)
                && settings.Take(own.Length).SequenceEqual(own)) is { } given ? $"--policy {given}" : $"--try {setting}";
    }

    private static (string Name, string[] Settings) Parse(string policy)
    {
        string[] parts = policy.Split(':', 2) is [var label, _] split && !label.Contains('=') ? split : [policy, policy];
        return (parts[0],
            [.. parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries).SelectMany(word => word.Contains('=') ? [word]
            : PolicyTrials.Presets.GetValueOrDefault(word) ?? throw new UsageException(
                $"--policy has '{word}'; expected {string.Join(", ", PolicyTrials.Presets.Keys)} or path=value without spaces."))]);
    }

    private void Progress(string policy, PolicyRun run) => Say(run is { Curve: [], Failure: null, Wasted: < 1 }
        ? throw new UsageException(
            $"{path} measures no accuracy, which a comparison needs. Give it a classifier and data with test rows.")
        : $"random seed {run.Seed}  accuracy {Figures.Percent(run.Accuracy),7} after {Figures.Seconds(run.Seconds),8}  {policy}");

    private void Print(PolicyReport report)
    {
        if (WantsJson)
        {
            Console.Out.WriteLine(report.Json());
        }

        string[][] rows = [report.Heads, .. report.Rows];
        string Line(string[] row) =>
            string.Join("  ", row.Select((cell, column) => cell.PadRight(rows.Max(each => each[column].Length)))).TrimEnd();
        ((string[])["", .. rows.Select(Line), "", report.Method, .. report.Failures]).ToList().ForEach(Say);
        Say(ReportDirectory is null ? "For the chart of accuracy against time, add --report DIR."
            : $"report {ReportWriter.Write(ReportDirectory, report.Csv(), report.Json(), report.Page())}");
    }
}
