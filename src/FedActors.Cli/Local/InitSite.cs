namespace FedActors.Cli.Local;

/// <summary>A site argument of <c>fedactors init</c>.</summary>
/// <param name="File">The path of the site's table or image folder as typed, or null if none is given.</param>
internal sealed record InitSite(string Name, string? File)
{
    /// <summary>Whether the path is read as images. A folder of Parquet parts is a table.</summary>
    public bool HasImages { get; } = Directory.Exists(File) && !ParquetFolder.Is(File);

    /// <summary>Settings of this site's node alone, as <c>path=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>Parses arguments of the form <c>NAME</c> or <c>NAME=FILE</c>.</summary>
    /// <exception cref="UsageException">A name is invalid or repeated, or a file is missing or repeated.</exception>
    public static IReadOnlyList<InitSite> ParseAll(IEnumerable<string> arguments)
    {
        InitSite[] sites = [.. arguments.Select(Parse)];
        if (sites.GroupBy(site => site.Name).FirstOrDefault(same => same.Count() > 1) is { } repeated)
        {
            throw new UsageException($"the site {repeated.Key} is listed twice. Give each site a different name.");
        }

        if (sites.FirstOrDefault(site => site.HasImages) is { } one && sites.FirstOrDefault(site => !site.HasImages) is { } other)
        {
            throw new UsageException($"{one.File} contains no Parquet files and is read as images, but site {other.Name} has "
                + $"{(other.File is null ? "no data" : "a table")}. Give every site an image folder, or every site a table.");
        }

        RequireDistinctFiles(sites);
        return sites;
    }

    public static void RequireDistinctFiles(IEnumerable<InitSite> sites)
    {
        if (sites.Where(site => site.File is not null)
            .GroupBy(site => Path.TrimEndingDirectorySeparator(Path.GetFullPath(site.File!)))
            .FirstOrDefault(same => same.Count() > 1)?.ToArray() is [var first, var second, ..])
        {
            throw new UsageException($"the sites {first.Name} and {second.Name} both use {first.File}, so its rows would be "
                + "counted twice. Give each site a different file.");
        }
    }

    private static InitSite Parse(string argument)
    {
        string[] parts = argument.Split('=', 2);
        var site = new InitSite(parts[0], parts.ElementAtOrDefault(1));
        if (site.Name.StartsWith("--", StringComparison.Ordinal))
        {
            throw new UsageException($"unknown option '{site.Name}'. See fedactors init --help.");
        }

        if (site.File is null && System.IO.File.Exists(argument) && !SiteNames.IsName(argument, PeerRole.Node))
        {
            throw new UsageException($"{argument} is a file name without a site name. Write NAME={argument}.");
        }

        if (SiteNames.Require("a site's name", site.Name, PeerRole.Node)
            is LocalFederation.SeedName or LocalFederation.OperatorName)
        {
            throw new UsageException($"the name {site.Name} is reserved for the seed node's or the operator's kit. Give the "
                + "site another name.");
        }

        return site.File is null || Path.Exists(site.File) ? site
            : throw new UsageException($"the data for site {site.Name} is '{site.File}', which does not exist. If you have no "
                + $"files yet, `{CommandText.Of("data", "sample")}` writes made-up ones.");
    }
}
