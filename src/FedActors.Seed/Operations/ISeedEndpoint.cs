using Microsoft.AspNetCore.Routing;

namespace FedActors.Seed.Operations;

/// <summary>Routes that a module adds to the seed node's web server.</summary>
internal interface ISeedEndpoint
{
    void Map(IEndpointRouteBuilder app);
}
