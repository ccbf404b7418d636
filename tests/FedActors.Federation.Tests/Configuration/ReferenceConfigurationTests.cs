using FedActors.Configuration;
using FedActors.Configuration.Sections;

namespace FedActors.Federation.Tests.Configuration;

public sealed class ReferenceConfigurationTests
{
    [Fact]
    public void Reference_gives_the_built_in_defaults() =>
        Assert.Equal(EffectiveConfiguration.Json(Texts.Options("")), EffectiveConfiguration.Json(Texts.Options(ReferenceConfiguration.Run.Text)));
}
