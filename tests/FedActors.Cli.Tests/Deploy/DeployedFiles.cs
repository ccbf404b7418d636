using System.Text.Json.Nodes;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>Reads the deployment files under deploy/.</summary>
internal static class DeployedFiles
{
    public static string Root { get; } = Path.Combine(Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!, "deploy");

    public static string Read(string file) => File.ReadAllText(Path.Combine(Root, file));

    /// <summary>Converts YAML to JSON in which every scalar is a string.</summary>
    public static JsonNode Yaml(string text) =>
        JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(new Deserializer().Deserialize(new MergingParser(new Parser(new StringReader(text))))!))!;

    /// <summary>Asserts that the command line accepts the arguments.</summary>
    public static void Takes(IEnumerable<string> words) => Assert.Empty(CommandLine.Build().Parse([.. words]).Errors);

    public static string[] Texts(this JsonNode? list) => [.. list!.AsArray().Select(each => $"{each}")];
}
