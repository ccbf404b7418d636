using FedActors.Cli;

namespace FedActors.Promises.Tests.Running;

/// <summary>The outcome of a command that has run in this process.</summary>
internal sealed record Command(string Name, int Code, string Output, string Errors)
{
    public static Command Run(params string[] arguments)
    {
        (TextWriter Out, TextWriter Error) before = (Console.Out, Console.Error);
        using StringWriter output = new(), errors = new();
        Console.SetOut(output);
        Console.SetError(errors);
        try
        {
            return new Command(arguments[0], CommandLine.Run(arguments), $"{output}", $"{errors}");
        }
        finally
        {
            Console.SetOut(before.Out);
            Console.SetError(before.Error);
        }
    }

    public Command RequireSuccess(Reason otherwise)
    {
        Promise.Require(Code == 0, otherwise, DescribeExit());
        return this;
    }

    public string DescribeExit() => $"{Name} exits with {Code}: {Errors}";
}
