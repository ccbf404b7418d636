namespace FedActors.Cli.Commands;

/// <summary><c>fedactors data</c>: inspects tables, and downloads and verifies published data sets.</summary>
internal static class DatasetCommand
{
    public static Command Build()
    {
        DatasetManifest manifest = DatasetManifest.FashionMnist;
        Option<string?> to = Options.Text("--to", "DIR", $"The target directory. Default: data/{manifest.Name}.");
        Option<string?> from = Options.Text("--from", "URL", "Download from this mirror instead of the official address. The "
            + "checksums are still verified.");
        DocumentedCommand fetch = new DocumentedCommand(manifest.Name, "Download and verify the four Fashion-MNIST files. An "
            + "interrupted download resumes.",
            $"fedactors data {manifest.Name} --to data/{manifest.Name}") { to, from }.Does(parsed => Fetch(At(manifest, parsed.GetValue(from)), parsed.GetValue(to) ?? Path.Combine("data", manifest.Name)));
        return new DocumentedCommand(
            "data", "Write sample files, inspect tables, or download a published data set.", "fedactors data sample",
            "fedactors data show patients.csv --label sick", $"fedactors data {manifest.Name} --to data/{manifest.Name}")
        {
            SampleCommand.Build(), DataShowCommand.Build(), StatisticsCommand.Build(), fetch,
        };
    }

    private static DatasetManifest At(DatasetManifest manifest, string? mirror)
    {
        if (mirror is null)
        {
            return manifest;
        }

        return manifest.At(mirror) ?? throw new UsageException(
            $"--from is '{LoginAddress.Quote(mirror)}'; expected an http or https address.");
    }

    private static int Fetch(DatasetManifest manifest, string directory) => Session.Interruptible(stop =>
    {
        stop.SayGoodbye = () => Console.Error.WriteLine("fedactors: stopped; the partial download was kept. To resume: "
            + $"{CommandText.Of("data", manifest.Name, "--to", directory)}");
        IReadOnlyList<string> files = DownloadedImages.Fetch(manifest, directory, Console.Out.WriteLine, stop.Token);
        Console.Out.WriteLine($"{manifest.Name}: {files.Count} files in {directory}, all verified");
        return ExitCode.Done;
    });
}
