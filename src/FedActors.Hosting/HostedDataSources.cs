using System.Data.Common;
using FedActors.Configuration;
using FedActors.Data.Sources;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting;

/// <summary>Connects data sets that have <c>sql.driver = host</c> to the data sources in the program's services.</summary>
internal static class HostedDataSources
{
    public static NodeOptions AddTo(NodeOptions options, IServiceProvider program)
    {
        DbDataSource? Find(string? key) => key is null ? program.GetService<DbDataSource>() : program.GetKeyedService<DbDataSource>(key);
        DataOptions Hosted(DataOptions data) => data with { Sql = data.Sql with { Hosted = Find } };
        return options with
        {
            Federation = options.Federation with { Data = Hosted(options.Federation.Data) },
            DataSets = [.. options.DataSets.Select(set => set with { Data = Hosted(set.Data) })],
        };
    }
}
