namespace My.Networks;

/// <summary>The network with constants, without a garbage-collecting thread.</summary>
public sealed class Calm(int features, int outputs) : Constants(features, outputs);
