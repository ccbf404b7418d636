using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Seed.Tabular;

/// <summary>Gives a seed node its tables, its studies and its part in the sites' governance.</summary>
internal static class TableModule
{
    public static IServiceCollection AddTables(this IServiceCollection services) => services
        .AddSingleton<ISeedEndpoint, CatalogueEndpoint>()
        .AddSingleton<ISeedEndpoint, StatementEndpoint>();
}
