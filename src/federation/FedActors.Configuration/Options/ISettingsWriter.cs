using System.Text.Json.Nodes;

namespace FedActors.Configuration.Options;

/// <summary>Writes a run's settings, including those that a module or a kind of run has added.</summary>
internal interface ISettingsWriter
{
    /// <param name="isIdentity">Whether to write only the settings that determine the committed rounds.</param>
    JsonObject Write(FederationOptions options, bool isIdentity);
}
