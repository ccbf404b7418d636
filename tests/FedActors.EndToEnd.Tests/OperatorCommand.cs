using System.Diagnostics;
using System.Text.Json;
using FedActors.Cli;
using FedActors.Cli.Commands;

namespace FedActors.EndToEnd.Tests;

/// <summary>A command as an operator types it.</summary>
internal static class OperatorCommand
{
    /// <summary>Runs it with <c>--json</c> within this process and gives what it says; it must succeed.</summary>
    public static JsonElement Ask(params string[] arguments) => JsonDocument.Parse(Run([.. arguments, "--json"])).RootElement;

    /// <summary>Runs it within this process, whose console it has to itself meanwhile.</summary>
    /// <returns>What it says.</returns>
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

    /// <summary>Runs it with <c>--json</c> as a process that is started in a directory.</summary>
    public static JsonElement AskIn(string directory, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet") { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = directory };
        foreach (string argument in (string[])[Path.Combine(AppContext.BaseDirectory, "..", "..", "FedActors.Cli", "release", "FedActors.Cli.dll"), .. arguments, "--json"])
        {
            start.ArgumentList.Add(argument);
        }

        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{string.Join(' ', arguments)}: {errors.GetAwaiter().GetResult()}");
        return JsonDocument.Parse(output).RootElement;
    }
}
