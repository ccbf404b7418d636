namespace FedActors.Cli.Commands;

/// <summary><c>fedactors sweep</c>: repeats a run with different settings and ranks the results.</summary>
internal static class SweepCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        Option<string[]> tries = Options.Several("--try", "path=VALUES", "A setting and the values to try: "
            + "path=value,value,... or a range path=low..high, such as 1..5 or 2s..60s. Append :log to sample a range "
            + "logarithmically.");
        Option<string?> search = Options.Text("--search", "HOW", "The search method: \"grid\" tries every combination; "
            + "\"random\" samples combinations; \"halving\" trains many trials briefly, then continues with the best third. "
            + "Default: \"random\" if a range or --trials is given, otherwise \"grid\".");
        search.AcceptOnlyFromAmong(SweepPlan.Grid, SweepPlan.Drawn, SweepPlan.Halving);
        Option<int?> trials = Options.Count("--trials", "The number of combinations to sample with --search random or halving. "
            + $"Default: {SweepPlan.TrialsUsual}.");
        Option<string?> by = Options.Text("--by", "MEASURE", "The metric that ranks the trials: "
            + $"{string.Join(", ", ModelMeasures.Names)}. Default: the run.best-by setting; if that is not set, accuracy for "
            + "classification and loss for regression.");
        by.AcceptOnlyFromAmong([.. ModelMeasures.Names]);
        var changes = new ChangeOptions("Override the random seed that is used to run the trials and to sample their settings.");
        Option<string?> kit = Options.Text("--kit", "DIR", "An operator's kit. With this option, the trials run one after "
            + "another on the kit's cluster instead of in simulation.");
        return new DocumentedCommand("sweep", "Search for the best settings, in simulation or on a running cluster.",
            "fedactors sweep hocon/scenarios/quickstart.conf --try training.learning-rate=0.01,0.1,1 --try training.epochs=1,5",
            "fedactors sweep hocon/scenarios/quickstart.conf --try training.learning-rate=0.001..1:log --search halving --trials 27 --report runs/rates",
            "fedactors sweep hocon/scenarios/fleet.conf --policy auto --policy wait --policy run.deadline=3s --report runs/policies",
            "fedactors sweep study --fleet measured.conf --policy fedavg --policy fedprox --policy fedbuff --report runs/own",
            "fedactors sweep study --faults --report runs/faults",
            "fedactors sweep second.conf --try training.learning-rate=0.01,0.1 --kit kits/olga")
        {
            file, tries, search, trials, by, PolicySession.Policies, PolicySession.Faults, PolicySession.Seeds,
            PolicySession.Target, PolicySession.Fleet, changes.Chosen, kit, Options.Json, Options.Report, Options.TensorBoard,
        }.Does(parsed =>
        {
            string argument = parsed.GetValue(file)!;
            ScenarioOverrides overrides = changes.Of(parsed);
            IEnumerable<string> rest = parsed.Tokens.Select(token => token.Value)
                .SkipWhile(word => word != argument).Skip(1);
            (string[] policies, string[] tried) = (parsed.GetValue(PolicySession.Policies) ?? [], parsed.GetValue(tries) ?? []);
            (int? seeds, string? target) = (parsed.GetValue(PolicySession.Seeds), parsed.GetValue(PolicySession.Target));
            bool comparesFaults = parsed.GetValue(PolicySession.Faults);
            if (comparesFaults && (policies.Length + tried.Length > 0 || target is not null))
            {
                throw new UsageException("--faults compares one run with itself. Remove --policy, --try and --target, and change "
                    + "the run with --set.");
            }

            if (!comparesFaults && policies.Length + tried.Length == 0)
            {
                throw new UsageException("--try is required, or --policy to compare policies, or --faults.");
            }

            string? fleet = parsed.GetValue(PolicySession.Fleet);
            if (comparesFaults || policies.Length > 0 || seeds is not null || target is not null || fleet is not null)
            {
                if (((Option[])[search, trials, by, kit, Options.TensorBoard]).FirstOrDefault(
                    option => parsed.GetResult(option) is { Implicit: false }) is { } idle)
                {
                    throw new UsageException($"{idle.Name} does not apply to a comparison of "
                        + $"{(comparesFaults ? "faults" : "policies")}, which runs in virtual time. Remove it.");
                }

                (string compared, overrides) = FolderRehearsal.Open(argument, overrides);
                string[] machines = fleet is null ? [] : PolicySession.ReadFleet(fleet);
                overrides = overrides with { Settings = [.. machines, .. overrides.Settings] };
                var comparison = new PolicySession(parsed, compared, overrides, CommandText.Of(["sweep", argument, .. rest]));
                return comparesFaults ? comparison.CompareFaults(seeds) : comparison.Execute(policies, tried, seeds, target);
            }

            string path = ConfigurationFile.Require(argument);
            ModelMeasure? measure = parsed.GetValue(by) is { } name ? (ModelMeasure)ModelMeasures.Names.ToList().IndexOf(name) : null;
            string? cluster = parsed.GetValue(kit);
            overrides = cluster is null ? SimulateCommand.NameAfterFile(path, overrides) : overrides;
            SweepPlan plan = SweepPlan.Of(
                path, overrides, parsed.GetValue(tries) ?? [], parsed.GetValue(search), parsed.GetValue(trials), measure,
                    cluster is not null);
            if (cluster is not null && (overrides.DataDirectory ?? (object?)overrides.Threads) is not null)
            {
                throw new UsageException("--data and --threads apply only to simulations: with --kit, each node has its own "
                    + "data and threads. Remove these options.");
            }

            if (cluster is not null && parsed.GetValue(Options.TensorBoard) is not null)
            {
                throw new UsageException("with --kit, the seed nodes write the TensorBoard files. Start the seed nodes with "
                    + "--tensorboard DIR, and remove the option from this command.");
            }

            SettingWarnings.Report(IneffectiveSettings.InAll(plan.Sweep.Trials.Select(trial => Ineffective(
                plan, path, overrides with { Settings = [.. overrides.Settings, .. trial.Settings] },
                    cluster is null ? SettingPlace.Simulate : SettingPlace.Start))), Terminal.Errors);
            var session = new SweepSession(parsed, plan, CommandText.Of(["sweep", path, .. rest]), isOnCluster: cluster is not null);
            if (plan.IsOfTrees)
            {
                using ClusterConnection? remote = cluster is null ? null : ClusterConnection.OpenKit(cluster, Terminal.Errors);
                var trees = new TreeTrials(path, overrides, remote is null ? null : (remote, cluster!));
                return session.Execute(trees.Train, trees.CommandOf);
            }

            if (cluster is null)
            {
                SettingWarnings.ReportValidation(plan.Options, "a simulated sweep", Terminal.Errors);
                using var export = new RunExport(plan.Options.Export, trouble => Console.Error.WriteLine($"fedactors: {Screen.Printable(trouble)}"));
                var simulated = new SimulatedTrials(path, overrides, export);
                return session.Execute(simulated.Train, simulated.CommandOf);
            }

            using ClusterConnection connection = ClusterConnection.OpenKit(cluster, Terminal.Errors);
            var real = new ClusterTrials(connection, path, overrides, plan.Options.Name, cluster, session.Note);
            return session.Execute(real.Train, real.CommandOf);
        });
    }

    private static IneffectiveSetting[] Ineffective(SweepPlan plan, string path, ScenarioOverrides changes, SettingPlace place)
    {
        if (!plan.IsOfTrees)
        {
            return Scenario.Ineffective(path, changes, place);
        }

        ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(changes));
        bool isOnCluster = place == SettingPlace.Start;
        return IneffectiveSettings.In(place, root, SweepPlan.ReadTrees(root, isOnCluster),
            isOnCluster ? null : ScenarioSettings.Reference);
    }
}
