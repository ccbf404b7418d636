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
        (int code, string output, string errors) = In(".", arguments);
        Assert.True(code == 0, $"{string.Join(' ', arguments)} has failed: {errors}");
        return output;
    }

    /// <summary>Runs a command that may fail, and returns its exit code and standard error.</summary>
    public static (int Code, string Errors) Try(params string[] arguments)
    {
        (int code, _, string errors) = In(".", arguments);
        return (code, errors);
    }

    /// <summary>Runs a command that may fail in the given working directory.</summary>
    public static (int Code, string Output, string Errors) In(string directory, params string[] arguments)
    {
        (TextWriter Out, TextWriter Error, string Directory) before = (Console.Out, Console.Error, Environment.CurrentDirectory);
        using StringWriter output = new(), errors = new();
        Environment.CurrentDirectory = directory;
        Console.SetOut(output);
        Console.SetError(errors);
        try
        {
            return (CommandLine.Run(arguments), $"{output}", $"{errors}");
        }
        finally
        {
            Console.SetOut(before.Out);
            Console.SetError(before.Error);
            Environment.CurrentDirectory = before.Directory;
        }
    }
}
