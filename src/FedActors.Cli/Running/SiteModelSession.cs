using FedActors.Analyses.SiteModels;

namespace FedActors.Cli.Running;

/// <summary>Writes each site's model after <c>fedactors run</c>.</summary>
internal sealed class SiteModelSession(ParseResult parsed) : Session(parsed)
{
    /// <returns>The exit code.</returns>
    /// <exception cref="UsageException">The run has no model that sites can adapt.</exception>
    public int Execute(LocalRunHandle run, string directory) => Interruptible(stop =>
    {
        LocalSiteModels models = SiteReview.FindModels(run) ?? throw new UsageException(
            "--site-models needs a run that trains one model. The result above is complete.");
        Directory.CreateDirectory(directory);
        Say("");
        foreach ((int site, string name) in models.Names.Index())
        {
            SiteModel built = models.Build(site, stop.Token);

            // A site's name is a cell of the table, and may contain a slash.
            string stem = Path.Combine(directory, Uri.EscapeDataString(name));
            ResultFiles.Write($"{stem}.safetensors", built.Combined ?? built.Recommended);
            Say($"wrote {stem}.safetensors: {built.Result.Method}");
            if (built.Result.Assessment!.Recommended == SiteModelKind.Own)
            {
                ResultFiles.Write($"{stem}+own.safetensors", built.Own!);
                Say($"wrote {stem}+own.safetensors");
            }
        }

        Say("No privacy guarantee covers a combined, personalised or own model.");
        return ExitCode.Done;
    });
}
