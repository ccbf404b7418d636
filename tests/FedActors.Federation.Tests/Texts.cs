using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;

namespace FedActors.Federation.Tests;

/// <summary>Parses options from configuration text.</summary>
internal static class Texts
{
    public static ConfigSection Section(string text, string source = "run.conf") =>
        new(HoconDocument.ParseText(text, source)) { IsLocal = true };

    public static FederationOptions Options(string text) => TabularSettings.Reader.ReadAlone(Section(text));
}
