using Akka.Actor;
using Akka.Hosting;
using FedActors.Hosting;
using Microsoft.Extensions.Hosting;

namespace RowsByHospital;

/// <summary>A hospital's node: it takes part in training and hosts a custom actor that answers queries.</summary>
internal static class Hospital
{
    public static IHost Create(string kit)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Services.AddFedActorsNode(node =>
        {
            node.Kit = kit;
            node.AddAkka(akka => akka
                .WithMessages(typeof(CountRows), typeof(RowCount))
                .WithActors((system, registry) => registry.Register<RowCounter>(system.ActorOf(Props.Create(() => new RowCounter(kit)), "rows"))));
        });
        return builder.Build();
    }
}
