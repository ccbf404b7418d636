using System.IO.Enumeration;
using Microsoft.Testing.Platform.CommandLine;
using Microsoft.Testing.Platform.Extensions;
using Microsoft.Testing.Platform.Extensions.CommandLine;
using Xunit.Abstractions;

namespace FedActors.Actors.Tests.Runner;

/// <summary>Implements the name filters of xunit.v3, so that one command line works for all test projects.</summary>
internal sealed class TestFilters : Extension, ICommandLineOptionsProvider
{
    private static readonly Dictionary<string, Func<ITestMethod, string>> Names = new()
    {
        ["class"] = method => method.TestClass.Class.Name,
        ["method"] = method => $"{method.TestClass.Class.Name}.{method.Method.Name}",
        ["namespace"] = method => method.TestClass.Class.Name[..method.TestClass.Class.Name.LastIndexOf('.')],
    };

    public static bool Select(ICommandLineOptions options, ITestMethod method) => Names.All(name =>
        Matches(options, $"filter-{name.Key}", name.Value(method)) != false
        && Matches(options, $"filter-not-{name.Key}", name.Value(method)) != true);

    public IReadOnlyCollection<CommandLineOption> GetCommandLineOptions() =>
    [
        .. Names.Keys.SelectMany(name => new CommandLineOption[]
        {
            new($"filter-{name}", $"Runs the tests with such a {name} name; * matches any text.", ArgumentArity.OneOrMore, isHidden: false),
            new($"filter-not-{name}", $"Skips the tests with such a {name} name.", ArgumentArity.OneOrMore, isHidden: false),
        }),
    ];

    public Task<ValidationResult> ValidateOptionArgumentsAsync(CommandLineOption option, string[] arguments) => ValidationResult.ValidTask;

    public Task<ValidationResult> ValidateCommandLineOptionsAsync(ICommandLineOptions options) => ValidationResult.ValidTask;

    /// <summary>Whether the name matches the option's patterns, or null if the option is absent.</summary>
    private static bool? Matches(ICommandLineOptions options, string option, string name) =>
        options.TryGetOptionArgumentList(option, out string[]? patterns)
            ? patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name))
            : null;
}

/// <summary>Identifies a component of this runner to the test platform.</summary>
internal abstract class Extension : Microsoft.Testing.Platform.Extensions.IExtension
{
    public string Uid => GetType().Name;

    public string Version => "1.0.0";

    public string DisplayName => Uid;

    public string Description => "Runs xUnit 2 tests.";

    public Task<bool> IsEnabledAsync() => Task.FromResult(true);
}
