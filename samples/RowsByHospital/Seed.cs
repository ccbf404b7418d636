using Akka.Hosting;
using FedActors.Hosting;
using Microsoft.Extensions.Hosting;

namespace RowsByHospital;

/// <summary>
/// The seed node, which leads the training. It hosts two custom actors: one queries the hospitals, and one follows the rounds.
/// </summary>
internal static class Seed
{
    public static IHost Create(string kit)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Services.AddFedActorsSeed(seed =>
        {
            seed.Kit = kit;
            seed.AddAkka(akka => akka
                .WithMessages(typeof(CountRows), typeof(RowCount))
                .WithActors((system, registry, services) => registry.Register<Survey>(system.ActorOf(services.Props<Survey>(), "survey")))
                .WithActors((system, registry, services) => registry.Register<Progress>(system.ActorOf(services.Props<Progress>(), "progress"))));
        });
        return builder.Build();
    }
}
