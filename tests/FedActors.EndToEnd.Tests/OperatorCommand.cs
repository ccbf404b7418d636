using System.Text.Json;
using FedActors.Cli;
using FedActors.Cli.Commands;

namespace FedActors.EndToEnd.Tests;

/// <summary>Runs an operator's commands.</summary>
internal static class OperatorCommand
{
    /// <summary>Runs a command with <c>--json</c> in this process, asserts that it succeeds and returns its output.</summary>
    public static JsonElement Ask(params string[] arguments) => JsonDocument.Parse(Run([.. arguments, "--json"])).RootElement;

    /// <summary>Runs a command in this process, asserts that it succeeds and returns its output.</summary>
    public static string Run(params string[] arguments)
    {
        (int code, string output) = Redirected(arguments);
        Assert.True(code == 0, $"{string.Join(' ', arguments)} has failed; the reason is on the standard error.");
        return output;
    }

    /// <summary>Runs a command that may fail, and returns its exit code and standard error.</summary>
    public static (int Code, string Errors) Try(params string[] arguments)
    {
        TextWriter console = Console.Error;
        using var errors = new StringWriter();
        Console.SetError(errors);
        try
        {
            return (Redirected(arguments).Code, $"{errors}");
        }
        finally
        {
            Console.SetError(console);
        }
    }

    private static (int Code, string Output) Redirected(string[] arguments)
    {
        TextWriter console = Console.Out;
        using var said = new StringWriter();
        Console.SetOut(said);
        try
        {
            return (CommandLine.Run(arguments), $"{said}");
        }
        finally
        {
            Console.SetOut(console);
        }
    }
}
