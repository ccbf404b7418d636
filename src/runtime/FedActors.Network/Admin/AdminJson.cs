namespace FedActors.Network.Admin;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    // A diverged model's loss is not a valid JSON number, so it is written as "NaN" or "Infinity".
    NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals)]
[JsonSerializable(typeof(SeedStatus))]
[JsonSerializable(typeof(RunStatus))]
[JsonSerializable(typeof(AuditPage))]
[JsonSerializable(typeof(IReadOnlyList<MemberRow>))]
[JsonSerializable(typeof(IReadOnlyList<RunRow>))]
[JsonSerializable(typeof(IReadOnlyList<RoundRow>))]
[JsonSerializable(typeof(MachineReport))]
[JsonSerializable(typeof(MachineReceipt))]
[JsonSerializable(typeof(ModelPlace))]
[JsonSerializable(typeof(ConcurrentRunList))]
[JsonSerializable(typeof(WishOrder))]
[JsonSerializable(typeof(Steering))]
[JsonSerializable(typeof(RoundInstruction))]
[JsonSerializable(typeof(InstructionRequest))]
[JsonSerializable(typeof(CentreReport))]
[JsonSerializable(typeof(CentresSummary))]
[JsonSerializable(typeof(HealthReport))]
[JsonSerializable(typeof(RunOrder))]
[JsonSerializable(typeof(RunLine))]
[JsonSerializable(typeof(RunReport))]
[JsonSerializable(typeof(RestartOrder))]
[JsonSerializable(typeof(KeptModel))]
[JsonSerializable(typeof(RunRow))]
[JsonSerializable(typeof(JsonDocument))]
internal sealed partial class AdminJson : JsonSerializerContext;
