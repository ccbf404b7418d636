using System.Text.Json.Nodes;
using FedActors.Cli.Arguments;
using FedActors.Cli.Commands;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>The files under deploy/, by which the programs are started elsewhere.</summary>
internal static class DeployedFiles
{
    public static string Root { get; } = Path.Combine(Path.GetDirectoryName(Path.GetDirectoryName(Path.GetFullPath(ConfigurationFile.Require("hocon/reference.conf"))))!, "deploy");

    public static string Read(string file) => File.ReadAllText(Path.Combine(Root, file));

    /// <summary>YAML as JSON, whose scalars are all texts.</summary>
    public static JsonNode Yaml(string text) =>
        JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(new Deserializer().Deserialize(new MergingParser(new Parser(new StringReader(text))))!))!;

    /// <summary>Fails where the command line does not take these words.</summary>
    public static void Takes(IEnumerable<string> words) => Assert.Empty(CommandLine.Build().Parse([.. words]).Errors);

    public static string[] Texts(this JsonNode? list) => [.. list!.AsArray().Select(each => $"{each}")];
}
