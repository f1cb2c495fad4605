# Included by actors/CMakeLists.txt; paths are from there.
starling_optional_part(starling_actors STARLING_ROS
  CORES
    ros/controller.cpp
    ros/frame_tree.cpp
    ros/geometry.cpp
    ros/scan_sectors.cpp
    ros/simulated_robot.cpp
    ros/topic_routes.cpp)
