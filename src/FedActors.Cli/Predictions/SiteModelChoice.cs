namespace FedActors.Cli.Predictions;

/// <summary>Finds the model that a command with a site's kit means.</summary>
internal static class SiteModelChoice
{
    /// <param name="run">Null for the latest run with a model.</param>
    /// <exception cref="UsageException">The site has no such model, or several.</exception>
    public static string FindFile(SiteRecords site, string? run)
    {
        run ??= site.Models.List().LastOrDefault(folder => folder.FindModel() is not null)?.Record.Run
            ?? throw new UsageException("this site has no model yet. Its node fetches one after each run that it has trained.");
        return site.Models.FindLatest(run) switch
        {
            [] => throw new UsageException($"this site has no model of run {run}; `fedactors site results` lists its models."),
            [var only] => only.FindModel()
                ?? throw new UsageException($"this site has no model of run {run}. {ModelFolderText.DescribeLack(only)}"),
            var several => throw new UsageException($"run {run} has several models. Specify one with --model: "
                + $"{string.Join(", ", several.Select(folder => folder.Root))}."),
        };
    }
}
