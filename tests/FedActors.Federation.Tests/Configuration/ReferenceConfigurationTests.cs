using FedActors.Configuration;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;

namespace FedActors.Federation.Tests.Configuration;

public sealed class ReferenceConfigurationTests
{
    [Fact]
    public void Reference_gives_the_built_in_defaults() =>
        Assert.Equal(EffectiveConfiguration.Json(Texts.Options("")), EffectiveConfiguration.Json(Texts.Options(TabularSettings.Reader.RunReference.Text)));
}
