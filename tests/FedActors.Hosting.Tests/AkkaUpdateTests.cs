namespace FedActors.Hosting.Tests;

public sealed class AkkaUpdateTests
{
    [Fact]
    public void Akka_Hosting_has_the_internal_method_that_starts_a_programs_actors() => Assert.True(
        ActorServices.StartMethod.Exists(), $"{ActorServices.StartMethod} is gone: see what AkkaHostedService.StartAsync does now.");
}
