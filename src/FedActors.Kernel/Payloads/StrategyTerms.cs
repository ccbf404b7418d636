using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Strategies;

/// <summary>A strategy as a task names it to the centres: its name and its settings.</summary>
/// <param name="name">The strategy's name.</param>
/// <param name="settings">Its settings by name, in the order in which it reads them.</param>
public sealed class StrategyTerms(string name, IReadOnlyList<StrategySetting> settings) : IEquatable<StrategyTerms>
{
    /// <summary>No strategy has more settings.</summary>
    public const int SettingsMax = 32;

    /// <summary>The strategy's name.</summary>
    public string Name => name;

    /// <summary>Its settings.</summary>
    [MaxLength(SettingsMax)]
    public IReadOnlyList<StrategySetting> Settings => settings;

    /// <inheritdoc/>
    public bool Equals(StrategyTerms? other) => other is not null && other.Name == Name && other.Settings.SequenceEqual(Settings);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as StrategyTerms);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.Length + settings.Count;

    /// <inheritdoc/>
    public override string ToString() => $"{Name}({string.Join(", ", Settings.Select(setting => $"{setting.Name} = {setting.Patterns ?? $"{setting.Value:R}"}"))})";
}

/// <summary>One setting of a strategy.</summary>
/// <param name="Name">As in the configuration, below strategy.</param>
/// <param name="Value">A switch is 0 or 1.</param>
public readonly record struct StrategySetting(string Name, double Value)
{
    /// <summary>Patterns of tensors' names, separated by spaces; null for a number.</summary>
    [MaxLength(2000)]
    public string? Patterns { get; init; }
}
