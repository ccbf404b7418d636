using System.Text.Json;
using FedActors.Cli;
using FedActors.Cli.Commands;

namespace FedActors.EndToEnd.Tests;

/// <summary>Runs an operator's commands.</summary>
internal static class OperatorCommand
{
    /// <summary>Runs a command with <c>--json</c> in this process, asserts that it succeeds and returns its output.</summary>
    public static JsonElement Ask(params string[] arguments) => JsonDocument.Parse(Run([.. arguments, "--json"])).RootElement;

    /// <summary>Runs a command in this process, redirecting the console while it runs.</summary>
    /// <returns>The command's output.</returns>
    public static string Run(params string[] arguments)
    {
        TextWriter console = Console.Out;
        using var said = new StringWriter();
        Console.SetOut(said);
        try
        {
            Assert.True(CommandLine.Run(arguments) == 0, $"{string.Join(' ', arguments)} has failed; the reason is on the standard error.");
        }
        finally
        {
            Console.SetOut(console);
        }

        return $"{said}";
    }
}
