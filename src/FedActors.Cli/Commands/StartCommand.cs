namespace FedActors.Cli.Commands;

/// <summary><c>fedactors start</c>: has a cluster lead another run, when the present one has ended or beside it.</summary>
internal static class StartCommand
{
    public static Command Build()
    {
        var file = new Argument<string>("FILE.conf") { Description =
            "The run's configuration, as for a seed; it needs a name of its own." };
        Option<bool> now = Options.Flag("--now", "Begin at once, beside the runs under way, instead of queueing it.");
        return new DocumentedCommand(
            "start",
            "Start another run on a running cluster, without a restart. It is queued behind those before it; with --now it runs beside them.",
            "fedactors start second.conf --kit kits/olga",
            "fedactors start second.conf --set training.learning-rate=0.01 --kit kits/olga",
            "fedactors start quick.conf --now --kit kits/olga") { file, now, Options.Set }.Asks((connection, parsed) =>
        {
            ConfigSection settings = ConfigurationLoader.Load(ConfigurationFile.Require(parsed.GetValue(file)!), parsed.Settings);
            RunRow started = connection.Start(SettingWarnings.Read(SettingPlace.Start, settings), parsed.GetValue(now));
            if (parsed.WantsJson)
            {
                JsonAnswer.Print(started, AdminJson.Default.RunRow);
                return;
            }

            Console.Out.WriteLine(Screen.Printable(started.IsConcurrent
                ? $"run {started.RunId} is started beside the others; to see it: {CommandText.Of("status", "--run", started.RunId)}"
                : $"run {started.RunId} is started; it begins when those before it have ended"));
        });
    }
}
