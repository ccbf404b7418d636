using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Seed.Tabular;

/// <summary>Gives a seed node its tables, its studies and its part in the sites' governance.</summary>
internal static class TableModule
{
    public static IServiceCollection AddTables(this IServiceCollection services) => services
        .AddSingleton<IRunOperations, StudyOperations>()
        .AddSingleton<IRunOperations, TableTrainingOperations>()
        .AddSingleton<ISeedEndpoint, ResultEndpoint>()
        .AddSingleton<ISeedEndpoint, ProjectEndpoint>()
        .AddSingleton<IRunKind, TableTrainingKind>()
        .AddSingleton<IRunKind, StudyKind>()
        .AddSingleton<OpenAnnouncer>(BriefAnnouncer.Open)
        .AddSingleton<FollowParent>((leader, above) => new RegionLane(leader, above).RunAsync())
        .AddSingleton<ISeedEndpoint, CatalogueEndpoint>()
        .AddSingleton<ISeedEndpoint, StatementEndpoint>();
}
