using System.Data.Common;
using FedActors.Configuration.Options;
using FedActors.Data.Sources;
using FedActors.Data.Sql;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting;

/// <summary>Connects a node's data sets to the program's rows, and to the data sources in its services.</summary>
internal static class HostedDataSources
{
    /// <summary>Returns the settings that replace a kit's data with the program's rows.</summary>
    public static IEnumerable<string> ListSettings(FedActorsOptions given) => given.Tables.Keys.SelectMany(name =>
    {
        string section = name == "" ? "data" : $"node.data-sets.\"{JsonEncodedText.Encode(name)}\"";
        IEnumerable<string> source = SiteNodes.ProgramSource.Append("csv.file=null").Select(setting => $"{section}.{setting}");

        // A kit that `fedactors init` has made without files divides generated data among the sites.
        return name == "" ? [.. source, "data.blobs=null", "data.centres=1", "node.centre=null"] : source;
    });

    public static NodeOptions AddTo(NodeOptions options, FedActorsOptions given, IServiceProvider program)
    {
        DbDataSource? Find(string? key) =>
            key is null ? program.GetService<DbDataSource>() : program.GetKeyedService<DbDataSource>(key);
        DataOptions Connect(DataOptions data, string name) =>
            data with { Sql = data.Sql with { Hosted = Find, Rows = FindRows(given, name, program) } };
        return options with
        {
            Federation = options.Federation with { Data = Connect(options.Federation.Data, "") },
            DataSets = [.. options.DataSets.Select(set => set with { Data = Connect(set.Data, set.Name) })],
        };
    }

    private static ProgramRows? FindRows(FedActorsOptions given, string name, IServiceProvider program)
    {
        if (!given.Tables.TryGetValue(name, out Func<IServiceProvider, ProgramRows>? create))
        {
            return null;
        }

        // The exception may quote data, so it stays in the site's own log.
        ILogger log = program.GetRequiredService<ILoggerFactory>().CreateLogger("FedActors");
        return create(program) with
        {
            Failed = error => log.LogError(error, "The rows from AddRows cannot be read."),
            Cancellation = program.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? default,
        };
    }
}
