namespace FedActors.Cli.Commands;

/// <summary><c>fedactors sweep</c>: the same run with many settings, and which of them are best.</summary>
internal static class SweepCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        Option<string[]> tries = Options.Several("--try", "path=VALUES", "A setting and what to try for it: path=value,value,... or a range path=low..high such as 1..5 or 2s..60s, with :log at its end to draw each power of ten alike.");
        (tries.Required, tries.DefaultValueFactory) = (true, null);
        Option<string?> search = Options.Text("--search", "HOW", "grid tries every combination; random draws some; halving trains many for few rounds and only the best third of them for longer. grid unless there is a range or --trials.");
        search.AcceptOnlyFromAmong(SweepPlan.Grid, SweepPlan.Drawn, SweepPlan.Halving);
        Option<int?> trials = Options.Count("--trials", $"How many combinations random and halving draw; {SweepPlan.TrialsUsual} unless given.");
        Option<string?> by = Options.Text("--by", "MEASURE", $"What says which is best: {string.Join(", ", ModelMeasures.Names)}. run.best-by of the file unless given, or else accuracy, or the loss where numbers are predicted.");
        by.AcceptOnlyFromAmong([.. ModelMeasures.Names]);
        var changes = new ChangeOptions("The seed of all runs, and of what is drawn, instead of the file's.");
        Option<string?> kit = Options.Text("--kit", "DIR", "An operator's kit: the runs are trained by its cluster, one after the other, and not simulated.");
        return new DocumentedCommand("sweep", "Try settings one after the other, by simulation or on a running cluster, and say which are best.",
            "fedactors sweep hocon/scenarios/quickstart.conf --try training.learning-rate=0.01,0.1,1 --try training.epochs=1,5",
            "fedactors sweep hocon/scenarios/quickstart.conf --try training.learning-rate=0.001..1:log --search halving --trials 27 --report runs/rates",
            "fedactors sweep second.conf --try training.learning-rate=0.01,0.1 --kit kits/olga")
        {
            file, tries, search, trials, by, changes.Chosen, kit, Options.Json, Options.Report, Options.TensorBoard,
        }.Does(parsed =>
        {
            string path = ConfigurationFile.Require(parsed.GetValue(file)!);
            ScenarioOverrides overrides = changes.Of(parsed);
            ModelMeasure? measure = parsed.GetValue(by) is { } name ? (ModelMeasure)ModelMeasures.Names.ToList().IndexOf(name) : null;
            SweepPlan plan = SweepPlan.Of(path, overrides, parsed.GetValue(tries) ?? [], parsed.GetValue(search), parsed.GetValue(trials), measure);
            string? cluster = parsed.GetValue(kit);
            if (cluster is not null && (overrides.DataDirectory ?? (object?)overrides.Threads) is not null)
            {
                throw new UsageException("--data and --threads are for simulations: with --kit each node has its own data and threads. Leave them out.");
            }

            if (cluster is not null && parsed.GetValue(Options.TensorBoard) is not null)
            {
                throw new UsageException("with --kit the seeds write TensorBoard's files: start them with --tensorboard DIR, and leave it out here.");
            }

            SettingWarnings.Print(IneffectiveSettings.InAll(plan.Sweep.Trials.Select(trial => Scenario.Ineffective(
                path, overrides with { Settings = [.. overrides.Settings, .. trial.Settings] }, cluster is null ? SettingPlace.Simulate : SettingPlace.Start))));
            var session = new SweepSession(parsed, plan, CommandText.Of(["sweep", path, .. parsed.Tokens.SkipWhile(token => token.Value != parsed.GetValue(file)).Skip(1).Select(token => token.Value)]));
            if (cluster is null)
            {
                SettingWarnings.OfValidation(plan.Options, "a simulated sweep");
                using var export = new RunExport(plan.Options.Export, trouble => Console.Error.WriteLine($"fedactors: {Screen.Printable(trouble)}"));
                var simulated = new SimulatedTrials(path, overrides, export);
                return session.Execute(simulated.Train, simulated.CommandOf);
            }

            using ClusterConnection connection = ClusterConnection.Open(cluster);
            var real = new ClusterTrials(connection, path, overrides, plan.Options.Name, cluster, session.Note);
            return session.Execute(real.Train, real.CommandOf);
        });
    }
}
