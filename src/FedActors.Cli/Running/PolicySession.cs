using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;

namespace FedActors.Cli.Running;

/// <summary>The part of <c>fedactors sweep</c> that compares policies or faults, over several random seeds.</summary>
internal sealed class PolicySession(ParseResult parsed, string path, ScenarioOverrides overrides, string command)
    : Session(parsed)
{
    private static readonly string[] MachineSections = ["fleet", "devices", "network", "faults"];
    private static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(10);

    private readonly Stopwatch _quiet = Stopwatch.StartNew();
    private bool _hasAdvised;

    private IReadOnlyDictionary<string, string[]> Presets =>
        field ??= PolicyPresets.ForSites(Scenario.ReadOptions(path, overrides).Options.Data.Centres);

    public static Option<string[]> Policies { get; } = Options.Several("--policy", "POLICY",
        "A policy to compare in equal virtual time: auto, wait, fedbuff, fedasync, a strategy such as fedavg or fedprox, file, "
        + "or changes to the file such as 'run.deadline=3s run.late=carry'. Prefix NAME: to label it. The first one is the "
        + "baseline. With --rounds, each policy gets that many rounds instead.");

    public static Option<bool> Faults { get; } = Options.Flag("--faults",
        "Show what faults cost: compare pooled training with the run without faults, with each fault, and with all of them. A "
        + "run that states no faults gets a straggler, a newcomer, a departure and 30 % dropouts in each round.");

    public static Option<int?> Seeds { get; } = Options.Count("--seeds",
        "Compare the policies, the faults, or the combinations of --try, over this many random seeds. "
        + $"Default: {PolicyComparison.SeedsUsual}.");

    public static Option<string?> Fleet { get; } = Options.Text("--fleet", "FILE",
        "Compare the policies on the machines of this scenario, such as one that fedactors scenario has measured. The data "
        + "and the model come from FILE.conf, which can also be a folder from init.");

    public static Option<string?> Target { get; } = Options.Text(
        "--target", "ACCURACY",
        "The accuracy whose time is compared, such as 0.9. Default: 95 % of the best final accuracy with the same random seed.");

    /// <summary>Returns the settings that describe a scenario's machines, links and faults.</summary>
    public static string[] ReadFleet(string file)
    {
        ConfigSection root = ConfigurationLoader.Load(ConfigurationFile.Require(file), []);
        string[] sections = [.. MachineSections.Where(root.HasValue)];
        if (sections is [])
        {
            throw new UsageException($"--fleet is {file}, which has no fleet or devices. Write one with fedactors scenario.");
        }

        // A mistake is reported at its line. Each section then replaces the compared file's, instead of being merged with it.
        FleetReader.Read(root);
        string[] settings = [.. sections.SelectMany(name => (string[])[$"{name}=null", $"{name}={root.Json(name)}"])];
        if (!root.HasValue("fleet.file"))
        {
            return settings;
        }

        string table = Path.Combine(Scenario.FindDirectory(file), root.RequiredString("fleet.file"));
        return [.. settings, $"fleet.file={JsonValue.Create(table).ToJsonString()}"];
    }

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
        if ((long)policies.Length * (seeds ??= PolicyComparison.SeedsUsual) > Sweep.TrialsMax)
        {
            throw new UsageException($"a comparison has at most {Sweep.TrialsMax} runs; lower --seeds.");
        }

        DownloadedImages.Require(options.Data, overrides.DataDirectory, Terminal.Errors);
        ComparedPolicy[] compared = Array.ConvertAll(policies, policy => new ComparedPolicy(
            policy.Name, policy.Settings, path, overrides with { Settings = [.. overrides.Settings, .. policy.Settings] }));
        bool statesLength = States(Scenario.SettingsOf(overrides), "run.rounds")
            || policies.Any(policy => States(policy.Settings, "run.rounds") || States(policy.Settings, "run.time-budget"));
        PolicyReport report = new PolicyComparison(compared, stop.Token)
        {
            Seeds = seeds.Value, KeepsLengths = statesLength, Target = wanted, Done = Progress, Advanced = Reassure,
        }.Run();
        Print(report);
        return report.Policies.All(policy => policy.Runs.All(run => run.Failure is not null)) ? ExitCode.Failed : ExitCode.Done;
    });

    public int CompareFaults(int? seeds) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => Console.Error.WriteLine($"fedactors: stopped. To repeat the comparison: {command}");
        if (seeds > Sweep.TrialsMax)
        {
            throw new UsageException($"a comparison has at most {Sweep.TrialsMax} random seeds; lower --seeds.");
        }

        var job = new ComparedPolicy(path, [], path, overrides);
        using IFaultTrials trials = LocalStudies.AndTraining.OpenFaultTrials(job, Terminal.Errors, stop.Token);
        Print(new FaultComparison(_ => job, trials)
        {
            Seeds = seeds ?? PolicyComparison.SeedsUsual, Done = Progress, Advanced = Reassure,
        }.Run());
        return ExitCode.Done;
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

    private static bool States(IEnumerable<string> settings, string name) =>
        settings.Any(setting => setting.Split('=')[0].Trim() == name);

    private (string Name, string[] Settings) Parse(string policy)
    {
        string[] parts = policy.Split(':', 2) is [var label, _] split && !label.Contains('=') ? split : [policy, policy];
        return (parts[0],
            [.. parts[1].Split(' ', StringSplitOptions.RemoveEmptyEntries).SelectMany(word => word.Contains('=') ? [word]
            : Presets.GetValueOrDefault(word) ?? throw new UsageException(
                $"--policy has '{word}'; expected {string.Join(", ", Presets.Keys)} or path=value without spaces. For your "
                + $"own strategy, write --policy strategy.name={word}."))]);
    }

    private void Progress(string policy, PolicyRun run)
    {
        _quiet.Restart();
        Say($"random seed {run.Seed}  {run.By.Name()} "
            + $"{SweepReport.Show(run.By, run.Exported?.Score ?? run.Score),7} after {Figures.Seconds(run.Seconds),8}  {policy}");
    }

    /// <summary>Says how far a long run has come.</summary>
    private void Reassure(string policy, TrialProgress run)
    {
        if (_quiet.Elapsed < QuietMax)
        {
            return;
        }

        string advice = _hasAdvised ? "" : ". For shorter runs, stop and add --set run.time-budget=DURATION, such as 5m";
        Say($"{policy} is at round {run.Round} of {run.RoundsMax}, after {Figures.Seconds(run.Seconds)} of virtual time{advice}");
        _hasAdvised = true;
        _quiet.Restart();
    }

    private void Print(IComparisonReport report)
    {
        if (WantsJson)
        {
            Console.Out.WriteLine(report.Json());
        }

        report.ToLines().ToList().ForEach(Say);
        Say(ReportDirectory is null ? $"For the chart of {report.By.Name()} against time, add --report DIR."
            : $"report {ReportWriter.Write(ReportDirectory, report.Page(command))}");
    }
}
