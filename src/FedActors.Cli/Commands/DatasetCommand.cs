namespace FedActors.Cli.Commands;

/// <summary><c>fedactors data</c>: shows tables, fetches published data sets and checks them.</summary>
internal static class DatasetCommand
{
    public static Command Build()
    {
        DatasetManifest manifest = DatasetManifest.FashionMnist;
        Option<string?> to = Options.Text("--to", "DIR", $"Where the files go; data/{manifest.Name} unless given.");
        Option<string?> from = Options.Text("--from", "URL", "A mirror instead of the official address; the contents are checked all the same.");
        DocumentedCommand fetch = new DocumentedCommand(manifest.Name, "Fetch the four files of Fashion-MNIST, continue where a download was cut off, check them.",
            $"fedactors data {manifest.Name} --to data/{manifest.Name}") { to, from }.Does(parsed => Fetch(At(manifest, parsed.GetValue(from)), parsed.GetValue(to) ?? Path.Combine("data", manifest.Name)));
        return new DocumentedCommand("data", "Look at tables, and fetch a published data set.", "fedactors data show patients.csv --label sick", $"fedactors data {manifest.Name} --to data/{manifest.Name}")
        {
            DataShowCommand.Build(), StatisticsCommand.Build(), fetch,
        };
    }

    private static DatasetManifest At(DatasetManifest manifest, string? mirror)
    {
        if (mirror is null)
        {
            return manifest;
        }

        return manifest.At(mirror) ?? throw new UsageException($"--from is '{mirror}'; an http or https address is wanted.");
    }

    private static int Fetch(DatasetManifest manifest, string directory) => Session.Interruptible(stop =>
    {
        stop.SayGoodbye = () => Console.Error.WriteLine($"fedactors: stopped; what has arrived is kept. Go on: {CommandText.Of("data", manifest.Name, "--to", directory)}");
        IReadOnlyList<string> files = DownloadedImages.Fetch(manifest, directory, Console.Out, stop.Token);
        Console.Out.WriteLine($"{manifest.Name}: {files.Count} files in {directory}, all with the right contents");
        return ExitCode.Done;
    });
}
