namespace FedActors.Cli.Commands;

/// <summary><c>fedactors start</c>: has a cluster lead another run, when the present one has ended or beside it.</summary>
internal static class StartCommand
{
    public static Command Build()
    {
        var file = new Argument<string>("FILE.conf") { Description =
            "The run's configuration, as for a seed; it needs a name of its own." };
        Option<bool> now = Options.Flag("--now", "Begin at once, beside the runs under way, instead of queueing it.");
        Option<bool> wait = Options.Flag("--wait", "Wait for a run of analyses to end, and print its result as fedactors results does.");
        return new DocumentedCommand(
            "start",
            "Start another run on a running cluster, without a restart. It is queued behind those before it; with --now it runs beside them.",
            "fedactors start second.conf --kit kits/olga",
            "fedactors start second.conf --set training.learning-rate=0.01 --kit kits/olga",
            "fedactors start quick.conf --now --kit kits/olga",
            "fedactors start regression.conf --now --wait --kit kits/olga") { file, now, wait, Options.Set }.Asks((connection, parsed) =>
        {
            ConfigSection settings = ConfigurationLoader.Load(ConfigurationFile.Require(parsed.GetValue(file)!), parsed.Settings);
            FederationOptions run = SettingWarnings.Read(SettingPlace.Start, settings);
            if (parsed.GetValue(wait) && run.Study is null)
            {
                throw new UsageException(
                    "--wait is for a run of analyses, and this one trains a model. Leave it out, and follow the run with fedactors status.");
            }

            RunRow started = connection.Start(run, parsed.GetValue(now));
            if (parsed.GetValue(wait))
            {
                Console.Error.WriteLine(Screen.Printable(Sentence(started)));
                ResultsCommand.Print(parsed, ClusterResults.Fetch(connection, started.RunId, waits: true), written: []);
            }
            else
            {
                Print(parsed, started, isStudy: run.Study is not null);
            }
        });
    }

    public static void Print(ParseResult parsed, RunRow started, bool isStudy)
    {
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(started, AdminJson.Default.RunRow);
            return;
        }

        string next = isStudy ? $"; its result: {CommandText.Of("results", "--run", started.RunId, "--wait")}"
            : started.IsConcurrent ? $"; to see it: {CommandText.Of("status", "--run", started.RunId)}" : "";
        Console.Out.WriteLine(Screen.Printable(Sentence(started) + next));
    }

    private static string Sentence(RunRow started) =>
        $"run {started.RunId} is started{(started.Sites is { } sites ? $" with {string.Join(", ", sites)}" : "")}"
        + (started.IsConcurrent ? " beside the others" : "; it begins when those before it have ended");
}
